// Puts the manifest or the text that came with a command among its arguments, or asks for it in a form.

import type { Reply } from "../core/ports/surface.ts";
import { isRefusal } from "../core/refusal.ts";
import { credentialRefusal } from "../core/secrets/credentials.ts";
import { listsByManifest } from "../core/verbs/more-targets.ts";
import { documentKey } from "../core/verbs/params.ts";
import { checkNoAttachment, readAttachedValue } from "./attached-value.ts";
import { reportCredential } from "./credentials.ts";
import type { CommandDeps, ResolvedCommand } from "./handling.ts";
import { deletionForm, manifestForm } from "./input-forms.ts";
import type { Parsed } from "./resolve/parsed.ts";

type WithDocument = { readonly kind: "parsed"; readonly parsed: Parsed } | Exclude<Reply, { kind: "nothing" }>;

type Source = Pick<ResolvedCommand, "input" | "context" | "person">;

export async function readDocument(commandDeps: CommandDeps, parsed: Parsed, source: Source): Promise<WithDocument> {
  const { deps } = commandDeps;
  const { attachment, documentForm, params, name: verb } = parsed.action;
  const { document, text, origin } = source.input;
  if (attachment !== undefined) return readAttachedValue(commandDeps, { parsed, attachment }, source);

  if (listsByManifest(parsed.action, parsed.typed, document !== null)) return readListed(commandDeps, parsed, source);

  const key = documentKey(params, parsed.typed);
  if (key === undefined) {
    const unused = document === null ? null : checkNoAttachment(parsed.action);
    return unused === null ? { kind: "parsed", parsed } : { kind: "refusal", refusal: unused };
  }

  if (document === null) {
    if (documentForm !== undefined) return { kind: "form", form: { ...documentForm, verb, text } };
    return { kind: "form", form: manifestForm(deps, parsed, source.context, text) };
  }

  const found = await commandDeps.credentialsIn(document.text);
  const leak = credentialRefusal(documentForm === undefined ? "manifest" : key, found);
  if (leak !== null) return reportCredential(deps, origin, { command: verb, refusal: leak, by: source.person });

  return { kind: "parsed", parsed: { ...parsed, typed: { ...parsed.typed, [key]: document.text } } };
}

async function readListed(commandDeps: CommandDeps, parsed: Parsed, source: Source): Promise<WithDocument> {
  const { deps } = commandDeps;
  const { input, context, person } = source;
  const { checkOnlyManifest, withListedObjects } = await import("./listed-objects.ts");

  const conflict = checkOnlyManifest(parsed);
  if (conflict !== null) return { kind: "refusal", refusal: conflict };
  if (input.document === null) return { kind: "form", form: deletionForm(deps, parsed, context) };

  const { text } = input.document;
  const leak = credentialRefusal("manifest", await commandDeps.credentialsIn(text));
  if (leak !== null)
    return reportCredential(deps, input.origin, { command: parsed.action.name, refusal: leak, by: person });

  const listed = await withListedObjects(parsed, { ports: commandDeps.portsFor(person, parsed.action), text, context });
  return isRefusal(listed) ? { kind: "refusal", refusal: listed } : { kind: "parsed", parsed: listed };
}
