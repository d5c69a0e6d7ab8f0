// Puts an attachment into the arguments of a verb that takes one as a value, or asks for it in a form.

import type { Person } from "../core/person.ts";
import type { CommandInput, Origin, Reply } from "../core/ports/surface.ts";
import { asOffer, isRefusal, type Refusal, refuse } from "../core/refusal.ts";
import { credentialRefusal } from "../core/secrets/credentials.ts";
import type { AnyAction, AttachedValue } from "../core/verbs/action.ts";
import { escapedText } from "../core/verbs/command-text.ts";
import { withPlainSpaces } from "../core/verbs/slack-formats.ts";
import { reportCredential } from "./credentials.ts";
import type { CommandDeps } from "./handling.ts";
import { commandText, keyValuesParam, verbatimParam } from "./resolve/command-text.ts";
import type { Parsed } from "./resolve/parsed.ts";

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
  const { plainSpaces, ...given } = parsed.typed;
  const text = "plainSpaces" in parsed.action.params ? withPlainSpaces(document.text) : document.text;
  const typed = credentialRefusal("attachment", await credentialsIn(text)) ?? attachment.insert(given, text);
  if (isRefusal(typed))
    return typed.code === "contains-credential"
      ? reportCredential(deps, origin, { command: verb, refusal: typed, by: person })
      : { kind: "refusal", refusal: typed };
  const isMeant = text === document.text || plainSpaces !== undefined;
  return isMeant ? { kind: "parsed", parsed: { ...parsed, typed } } : offerPlainSpaces(parsed, document.text, origin);
}

/** Slack's limit for a text field. */
const maxFieldLength = 3_000;

/** A form has no buttons to ask with, so it comes back to be submitted again. */
function offerPlainSpaces(parsed: Parsed, script: string, { surface }: Origin): WithValue {
  const { action } = parsed;
  const typed = { ...parsed.typed, script: "", plainSpaces: "" };
  const text = escapedText(commandText(action, typed, { ...parsed, place: parsed }));
  const line = script.split("\n").findIndex((one) => withPlainSpaces(one) !== one) + 1;
  const message = `Nothing was requested yet. Line ${line} has a no-break space or another special space, which Slack may have put there.`;
  const form = surface === "form" ? action.attachment?.form(typed) : null;
  if (!form) {
    const hint = "To make all of them plain spaces, add --plain-spaces after the verb.";
    const choices = [{ label: "Plain characters", command: text }];
    return { kind: "refusal", refusal: asOffer(refuse("bad-value", message, hint, choices)) };
  }
  const initial = script.length > maxFieldLength ? "" : withPlainSpaces(script);
  const fields = form.fields.map((field) => (field.kind === "manifest" ? { ...field, initial } : field));
  const intro = `${message} To make all of them plain spaces, submit it again.`;
  return { kind: "form", form: { ...form, intro, fields, verb: action.name, text } };
}

/** A code block after `KEY=` arrives as an attachment, which would leave the value empty. */
export function checkNoAttachment(action: AnyAction): Refusal | null {
  if (keyValuesParam(action) === null) return null;
  const hint = "Put the value in single quotes. They may hold several lines.";
  return refuse("bad-value", `${action.name} takes no file and no code block.`, hint);
}
