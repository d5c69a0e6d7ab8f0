// Reads the words around a message's code blocks, or beside its file. None becomes an argument by accident, or is dropped.

import type { CommandInput, Layout } from "../../core/ports/surface.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import type { AnyAction } from "../../core/verbs/action.ts";
import { listsByManifest } from "../../core/verbs/more-targets.ts";
import type { Verbs } from "../../dispatch/resolve/parsed.ts";
import { findLeadingVerb } from "./escape-values.ts";
import { parse } from "./parse.ts";
import { isBotWords } from "./verbatim/after-code.ts";
import { withWholeChoices } from "./verbatim/choices.ts";
import { checkNoProseArguments, isCourtesy } from "./verbatim/prose-arguments.ts";
import { quotedValue, splitVerbatim, type VerbatimLine } from "./verbatim/split.ts";

/** Returns the command's text, with the bot's words from after a script before the dashes. */
export function readAroundDocument(input: CommandInput, verbs: Verbs): string | Refusal {
  const { text, document } = input;
  if (document?.layout === undefined) return text;
  const after = text.endsWith(document.layout.after) ? document.layout.after : "";
  const before = text.slice(0, text.length - after.length).trim();
  const action = findDocumentVerb(before, verbs);
  if (action === undefined) return text;
  const mistake = checkOneDocument(action, document.layout);
  if (mistake !== null) return mistake;
  const line = splitVerbatim(before, verbs);
  if (line === null || line.tail === null) {
    const parsed = parse(text, verbs);
    // `set config` would take such a word for the key.
    const isStray = !isRefusal(parsed) && isCourtesy(parsed.typed.data);
    return isStray || hasProse([before, after].flatMap(splitLines)) ? strayText : text;
  }
  if (!action.params[line.key]?.isShell) return text;
  if (!splitLines(line.tail).slice(1).every(isBotWords)) return strayText;
  const moved = after === "" ? text : moveBeforeDashes(line, after, verbs);
  const question = isRefusal(moved) ? null : checkNoProseArguments(parse(moved, verbs));
  return question === null ? moved : withWholeChoices(question, input, verbs);
}

function findDocumentVerb(text: string, verbs: Verbs): AnyAction | undefined {
  const parsed = parse(splitLines(text)[0] ?? "", verbs);
  const action = isRefusal(parsed) ? findLeadingVerb(text, verbs) : parsed.action;
  const hasParam = Object.values(action?.params ?? {}).some(({ place }) => place === "document");
  const listsObjects = !isRefusal(parsed) && listsByManifest(parsed.action, parsed.typed, true);
  return hasParam || listsObjects || action?.attachment !== undefined ? action : undefined;
}

/** It does not repeat the words, which may hold a secret. */
const strayText = refuse(
  "too-many-words",
  "Nothing was requested: the message has other text beside the command and its code block or file.",
  "Send it again with the whole command on its first line. Only flags and “because REASON” may follow a code block.",
);

/** Only manifests can be joined, and only words that say no more than that may stand between them. */
function checkOneDocument({ name, attachment }: AnyAction, { between, hasBlockAndFile }: Layout): Refusal | null {
  if (hasBlockAndFile) return refuse("bad-value", "The message has a code block and a file.", "Send only one of them.");
  const hint = "Put all of it into one code block, or send one message for each.";
  if (attachment !== undefined && between.length > 0)
    return refuse("bad-value", `The message has ${between.length + 1} code blocks, and ${name} takes one.`, hint);
  const isJoined = between.every((text) => /^(?:and:?|&amp;|[-—+,]*)$/i.test(text.trim()));
  return isJoined ? null : refuse("too-many-words", "The bot can't act on the text between the code blocks.", hint);
}

const lineEnd = new RegExp(`${quotedValue.source}|${/```[\s\S]*?```|\\\r?\n|(\n)/.source}`, "g");

/** A line break in quotes, in code or after a backslash ends no line. */
function splitLines(text: string): readonly string[] {
  const ends = [...text.matchAll(lineEnd)].flatMap((found) => (found[1] === undefined ? [] : [found.index]));
  return [0, ...ends].map((start, index) => text.slice(start, ends[index]).trim()).filter((line) => line !== "");
}

/** A further line begins with a flag, with `KEY=`, `KEY-` or a name such as `app.yaml`, or belongs to the reason. */
function hasProse(lines: readonly string[]): boolean {
  const reasonAt = lines.findIndex((line) => /(?<!\S)because(?!\S)/i.test(line));
  return lines
    .slice(1, reasonAt === -1 ? undefined : reasonAt + 1)
    .some((line) => !isBotWords(line) && !/^(?:[`"']|<http:\/\/)?\w{0,253}(?:[./]\w|=|\w[-_])|^for \d/.test(line));
}

function moveBeforeDashes({ head, tail, isAfterReason }: VerbatimLine, after: string, verbs: Verbs): string | Refusal {
  const lines = splitLines(after);
  const text = `${head} ${lines.join(" ")} ${isAfterReason ? "—" : "--"} ${tail}`;
  // Dashes among the words would begin another command.
  return lines.every(isBotWords) && splitVerbatim(text, verbs)?.tail === ` ${tail}` ? text : strayText;
}
