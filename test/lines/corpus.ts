// Reads tables of runbook lines, and judges the bot's answer to one.
import { readFileSync } from "node:fs";
import { join } from "node:path";

export interface Row {
  readonly line: string;
  readonly wanted: readonly RegExp[];
  readonly unwanted: RegExp | null;
}

export const tables = ["first-draw.tsv", "second-draw.tsv"].map((name) => join(import.meta.dirname, name));

export function readRows(file: string): readonly Row[] {
  const [, ...rows] = readFileSync(file, "utf8").trimEnd().split(/\r?\n/);
  return rows.map((row) => {
    const [line = "", wanted = "(?!)", unwanted] = row.split("\t");
    return {
      line: line.replaceAll("⏎", "\n"),
      wanted: wanted.split(" && ").map((pattern) => new RegExp(pattern.replace("GRANT", "grant me \\w"))),
      unwanted: unwanted ? new RegExp(unwanted) : null,
    };
  });
}

export const verdicts = ["right", "declined", "misread"] as const;

/** A wrong answer counts as misread unless it says that it is not what was asked. */
export function judge({ wanted, unwanted }: Row, answer: string): (typeof verdicts)[number] {
  if (wanted.every((pattern) => pattern.test(answer)) && !unwanted?.test(answer)) return "right";
  return /⛔|Left out|a hidden value|The bot (?:can't|opens no)|Nothing was (?:run|requested)/.test(answer)
    ? "declined"
    : "misread";
}
