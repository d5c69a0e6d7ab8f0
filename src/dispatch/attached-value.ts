// Puts an attachment into the arguments of a verb that takes one as a value, or asks for it in a form.

import type { Person } from "../core/person.ts";
import type { CommandInput, Reply } from "../core/ports/surface.ts";
import { isRefusal, refuse } from "../core/refusal.ts";
import { credentialRefusal } from "../core/secrets/credentials.ts";
import type { AttachedValue } from "../core/verbs/action.ts";
import { escapedText } from "../core/verbs/command-text.ts";
import { reportCredential } from "./credentials.ts";
import type { CommandDeps } from "./handling.ts";
import { commandText, verbatimParam } from "./parse/command-text.ts";
import type { Parsed } from "./parse/parsed.ts";

type WithValue = { readonly kind: "parsed"; readonly parsed: Parsed } | Extract<Reply, { kind: "form" | "refusal" }>;

/** The state of a form holds 3,000 characters, with its fields and its channel. */
const maxCarriedLength = 2_500;

export async function readAttachedValue(
  { deps, credentialsIn }: CommandDeps,
  { parsed, attachment }: { readonly parsed: Parsed; readonly attachment: AttachedValue },
  { input, person }: { readonly input: CommandInput; readonly person: Person },
): Promise<WithValue> {
  const { document, origin } = input;
  const verb = parsed.action.name;
  if (document === null) {
    const form = attachment.form(parsed.typed);
    if (form === null) return { kind: "parsed", parsed };
    // The command may come from a form's fields, or begin with kubectl.
    const spelled = escapedText(commandText(parsed.action, parsed.typed, { ...parsed, place: parsed }));
    const text = verbatimParam(parsed.action) === undefined ? input.text : spelled;
    if (text !== spelled || JSON.stringify(text).length <= maxCarriedLength)
      return { kind: "form", form: { ...form, verb, text } };
    const hint = "Shorten it, or mention the bot in a message with the command and the file.";
    return { kind: "refusal", refusal: refuse("too-long", "The command is too long for a form to carry.", hint) };
  }
  const typed =
    credentialRefusal("attachment", await credentialsIn(document.text)) ??
    attachment.insert(parsed.typed, document.text);
  if (!isRefusal(typed)) return { kind: "parsed", parsed: { ...parsed, typed } };
  return typed.code === "contains-credential"
    ? reportCredential(deps, origin, { command: verb, refusal: typed, by: person })
    : { kind: "refusal", refusal: typed };
}
