// Answers `kubectl apply -f - <<EOF` and its kin with the form for a manifest, filled in. It requests nothing.

import type { CommandInput, Form, Reply } from "../../../core/ports/surface.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { redact } from "../../../core/secrets/secrets.ts";
import { escapedText } from "../../../core/verbs/command-text.ts";
import type { CommandDeps, TypedLine } from "../../../dispatch/handling.ts";
import { isSafeToRepeat } from "../../credentials.ts";
import { parse } from "../../parse/parse.ts";
import { decodeWithMarks, findMarked } from "../../parse/slack-markup.ts";
import { fitsButton } from "../../parse/verbatim/parse.ts";
import { expandHereDocument, splitHereDocument } from "../shell/here-document.ts";
import { withNote } from "../with-note.ts";
import { repairPasted } from "./pasted-text.ts";
import { readPipedLine } from "./piped-line.ts";

/** Slack's limit for a text field. */
const maxFieldLength = 3_000;

/** Returns null if the line has no here-document for such a command. */
export async function replyToHereDocument(commandDeps: CommandDeps, { input, run }: TypedLine): Promise<Reply | null> {
  const { deps } = commandDeps;
  const script = joinScript(input);
  const here = splitHereDocument(decodeWithMarks(script));
  const line = here && readPipedLine(deps, here.command, here.after ?? []);
  if (here === null || line === null) return null;

  // Without its text, no later step reads the line in another way.
  const refused = (why: Refusal) => run({ ...input, text: "", document: null, isReread: true }, why);
  // An answer may repeat words of the line. One with a credential takes the usual way, which reports it.
  if (!isSafeToRepeat(escapedText(here.command))) return null;
  if (isRefusal(line)) return refused(line);

  const parsed = parse(line.text, deps.verbs);
  const command = { ...input, text: line.text, document: null };
  // The check of every manifest finds the same, refuses it and reports it.
  if ((await commandDeps.credentialsIn(here.text)).length > 0)
    return run({ ...command, document: { text: here.text, authorUserIds: [] } }, parsed);

  const expanded = here.after === null ? refuseUnended(here.word) : expandHereDocument(here);
  if (isRefusal(expanded)) return refused(expanded);

  const reply = withNote(await run(command, parsed), line.note);
  return reply.kind === "form" ? { ...reply, form: fillForm(reply.form, expanded, { input, script }) } : reply;
}

const refuseUnended = (word: string): Refusal =>
  refuse(
    "bad-value",
    `Nothing was run: no line “${word}” ends the here-document, so a part of it may be missing.`,
    "Send it again with its line breaks and its last line. Or attach the manifest as a file to a message with `apply`.",
  );

/** In a message, a code block holds the whole script or a part of it. The result is as Slack would send it. */
function joinScript({ text, document }: CommandInput): string {
  if (document === null) return text.trim().replace(/^```(?:(?:bash|sh|shell|console)?\r?\n)?([\s\S]*)```$/, "$1");

  const after = document.layout?.after ?? "";
  const before = text.endsWith(after) ? text.slice(0, text.length - after.length) : text;
  const block = escapedText(document.text.replace(/^(?:bash|sh|shell|console)\r?\n/, "").replace(/\r?\n$/, ""));
  return [before.trim(), block, after].filter((part) => part !== "").join("\n");
}

interface Pasted {
  readonly input: CommandInput;
  readonly script: string;
}

function fillForm(form: Form, manifest: string, pasted: Pasted): Form {
  const obstacle = findObstacle(manifest, pasted);
  if (obstacle !== null) return { ...form, intro: `The form is empty: the here-document ${obstacle}\n${form.intro}` };

  const { text, notes } = repairPasted(manifest);
  const intro = ["Filled in from your here-document.", ...notes].join(" ");
  const fields = form.fields.map((field) => (field.kind === "manifest" ? { ...field, initial: text } : field));
  const filled = { ...form, intro: `${intro}\n${form.intro}`, fields };
  return fitsButton(pasted.script) ? { ...filled, pastedLine: pasted.script } : filled;
}

/** Ends a sentence about the document, or is null if the form can hold it exactly. */
function findObstacle(manifest: string, { input, script }: Pasted): string | null {
  const marked = findMarked(manifest);
  if (marked !== null) return `has ${marked}. Paste it there.`;

  const hasSecrets = /\bkind["”]?:\s*["'“‘]?Secret\b/.test(manifest) || redact(manifest) !== manifest;
  if (hasSecrets) return "has secret values, which the bot does not repeat. Paste it there.";

  if (manifest.length > maxFieldLength)
    return `has ${manifest.length} characters, and the form's field takes ${maxFieldLength}. Upload it there as a file.`;

  // Only a button can open a form for a message.
  const needsButton = input.origin.surface === "mention" || input.origin.surface === "thread";
  return needsButton && !fitsButton(script) ? "is too long for the button that opens the form. Paste it there." : null;
}
