// Puts an attachment into the arguments of a verb that takes one as a value, or asks for it in a form.

import type { Person } from "../core/person.ts";
import type { CommandInput, Reply } from "../core/ports/surface.ts";
import { isRefusal } from "../core/refusal.ts";
import { credentialRefusal } from "../core/secrets/credentials.ts";
import type { AttachedValue } from "../core/verbs/action.ts";
import { reportCredential } from "./credentials.ts";
import type { CommandDeps } from "./handling.ts";
import type { Parsed } from "./parse/parsed.ts";

type WithValue = { readonly kind: "parsed"; readonly parsed: Parsed } | Extract<Reply, { kind: "form" | "refusal" }>;

export async function readAttachedValue(
  { deps, credentialsIn }: CommandDeps,
  { parsed, attachment }: { readonly parsed: Parsed; readonly attachment: AttachedValue },
  { input, person }: { readonly input: CommandInput; readonly person: Person },
): Promise<WithValue> {
  const { document, text, origin } = input;
  const verb = parsed.action.name;
  if (document === null) {
    const form = attachment.form(parsed.typed);
    return form === null ? { kind: "parsed", parsed } : { kind: "form", form: { ...form, verb, text } };
  }
  const typed =
    credentialRefusal("attachment", await credentialsIn(document.text)) ??
    attachment.insert(parsed.typed, document.text);
  if (!isRefusal(typed)) return { kind: "parsed", parsed: { ...parsed, typed } };
  return typed.code === "contains-credential"
    ? reportCredential(deps, origin, { command: verb, refusal: typed, by: person })
    : { kind: "refusal", refusal: typed };
}
