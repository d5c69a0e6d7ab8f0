// Reads a line of kubectl that takes its manifest from the standard input, as the bot's command.

import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import { escapedText } from "../../../core/verbs/command-text.ts";
import type { Deps } from "../../../dispatch/deps.ts";
import { plainText, tokenize } from "../../parse/tokens.ts";
import { translateByRow } from "../../parse/tools/kubectl-row.ts";
import { harmless, implied, type Translation } from "../../parse/tools/line.ts";
import { leftOutNote } from "../reply.ts";
import { readShellLine } from "../shell/read.ts";

export interface PipedLine {
  /** As Slack would send it. */
  readonly text: string;
  readonly note: string;
}

/** A file beside the standard input is left out, which makes the command a dry run. */
const onlyStandardInput = (value: string): string | null => (/^(?:-|\/dev\/stdin)$/.test(value) ? "" : null);
const files = { f: onlyStandardInput, filename: onlyStandardInput };

const rows: readonly Translation[] = [
  { typed: "apply|diff", command: "{0}", flags: { ...files, ...implied("server-side") } },
  {
    typed: "create|replace",
    command: "apply",
    flags: { ...files, ...harmless("save-config") },
    note: "It is applied: a missing object is created, and an existing one keeps the fields that others set.",
  },
  { typed: "delete", command: "delete --filename -", flags: { ...files, ...implied("ignore-not-found") } },
];

/** Returns null for any other line. `after` holds the lines after the here-document. */
export function readPipedLine(
  { verbs, clock }: Deps,
  line: string,
  after: readonly string[],
): PipedLine | Refusal | null {
  const isOwnVerb = /^(?:apply|diff|delete)\b/.test(line);
  const hasReason = /^\s*because\s/i.test(after[0] ?? "");
  const whole = [...(isOwnVerb ? ["kubectl"] : []), line, ...(hasReason ? after : [])].join(" ");

  const read = readShellLine(escapedText(whole), clock.now());
  if (read === null || isRefusal(read)) return read;

  const words = tokenize(plainText(read.text));
  if (isRefusal(words) || !(isOwnVerb || words.some((word) => /^(?:-f|--filename)/.test(word)))) return null;

  const [translated] = rows.flatMap((row) => translateByRow(words, row, verbs) ?? []);
  if (translated === undefined) return null;

  // They may hold another document, so they are not repeated.
  const rest = hasReason || after.length === 0 ? "" : "Left out: the lines after the here-document.";
  const notes = [translated.note, leftOutNote(read.leftOut), rest];
  return { text: escapedText(translated.command), note: notes.filter((note) => note !== "").join(" ") };
}
