// Answers a line of `kubectl exec` with `> FILE` or `< FILE`. That file is on the person's machine, and not in the pod.

import { asOffer, isOffer, isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { escapedText } from "../../../core/verbs/command-text.ts";
import { commandText } from "../../../dispatch/resolve/command-text.ts";
import type { Parsed } from "../../../dispatch/resolve/parsed.ts";
import { ownKubectlAdvice } from "../own-kubectl.ts";
import { withoutCode } from "./readings.ts";
import type { VerbatimLine } from "./split.ts";

const quotedPart = /\\.|'[^']*'|"(?:[^"\\]|\\.)*"|“[^”]*”|‘[^’]*’|<(?:[@#!]|[a-z]+:)[^<>]*>|(?:&lt;|<){2}[\s\S]*/;
const toFile = /(?:(?<!\S)(?:\d|&amp;))?(?:&gt;|>){1,2}(?!&|>|\s*\/dev\/)|\|\s*tee\s/;
const redirection = new RegExp(`${quotedPart.source}|(${toFile.source})|(&lt;|<)(?!\\s*/dev/)`, "g");

export function checkNoLocalFile(
  line: VerbatimLine,
  parseLine: (line: VerbatimLine) => Parsed | Refusal,
): Refusal | null {
  if (!/^[\s`]*(?:(?:\$|\/[\w-]+)\s+)*(?:kubectl|kc?|oc)\s/i.test(line.head)) return null;
  const { text } = withoutCode(line.tail ?? "");
  const found = [...text.matchAll(redirection)].find(([, output, input]) => output ?? input);
  if (found === undefined) return null;
  const isInput = found[2] !== undefined;
  const parsed = parseLine({ ...line, tail: text.slice(0, found.index) });
  if (isRefusal(parsed) && !isOffer(parsed)) return parsed;
  // Words after the file's name would be lost.
  const isLast = /^\s*\S+$/.test(text.slice(found.index + found[0].length).replaceAll(/"[^"]*"|\$\([^()]*\)/g, "_"));
  const offers =
    isRefusal(parsed) || !isLast ? [] : [isInput ? withScript(parsed) : toChoice("Run it for its output", parsed)];
  const advice = isInput
    ? "With --script, a form takes the file, and the command gets it on standard input."
    : "Without the file, you get the command's output as text, redacted and cut at the bot's limit.";
  const refusal = refuse(
    "bad-value",
    `Nothing was requested yet. In kubectl's line, the file is on your machine, and the bot can't ${isInput ? "read" : "write"} it.`,
    [advice, ownKubectlAdvice],
    [...offers, { label: "help grant", command: "help grant" }],
  );
  return asOffer(refusal);
}

const withScript = (parsed: Parsed) =>
  toChoice("Send the file as a script", { ...parsed, typed: { ...parsed.typed, script: "" } });

const toChoice = (label: string, parsed: Parsed) => ({
  label,
  command: escapedText(commandText(parsed.action, parsed.typed, { ...parsed, place: parsed })),
});
