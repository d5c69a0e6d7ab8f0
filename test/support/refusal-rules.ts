// Checks the wording of a refusal: plain language, and commands that can be pasted and that parse.

import { verbs } from "../../src/commands/index.ts";
import { isRefusal, type Refusal } from "../../src/core/refusal.ts";
import { findCommands } from "../../src/core/verbs/command-text.ts";
import { splitTargetText } from "../../src/core/verbs/more-namespaces.ts";
import type { Param } from "../../src/core/verbs/params.ts";
import { isBuiltInKind } from "../../src/dispatch/resolve/kind-names.ts";
import { readTarget } from "../../src/dispatch/resolve/target.ts";
import { parse } from "../../src/language/parse/parse.ts";

const names = [...verbs.keys()].join("|");

const forbidden: readonly (readonly [RegExp, string])[] = [
  [
    new RegExp(`(?<!--|its )\\b[Tt]ype(?:: (?!\`)| (?:${names})\\b)`, "u"),
    "a command stands in backticks with its prefix: `/ops …`",
  ],
  [/\banew\b/iu, "“anew” says nothing: name the command to type again"],
  [/\bon shift\b/iu, "people are on call"],
  [/“[^”]*” is (?:no|nobody) (?!longer)/u, "say what is wrong with the value"],
  [/\bleave (?:it|them|one|the \S+|--\S+)(?: of them)? away\b/iu, "leave it out"],
  [/\bNothing needs (?:doing|to be done)\b/iu, "say what happened; no more is needed"],
  [/\bcountersign(?:s|ed|ing)\b/iu, "people approve"],
  [/\bthe record\b/iu, "it is the audit log"],
  [/\b(?:is|are) away\b/iu, "it is down or unreachable"],
  [/\blapsed\b/iu, "it has expired"],
];

/** Longer ones nobody reads at night. */
const maxWords = 25;

/** What is wrong with the words of one refusal, a line each. */
export function refusalProblems({ message, hint }: Refusal): readonly string[] {
  const text = `${message} ${hint}`;
  const ours = text.replaceAll(/“[^”]*”/gu, "“…”").replaceAll(/`[^`]*`/gu, "`…`");
  return [
    ...forbidden.flatMap(([pattern, why]) => (pattern.test(`${text}\n${ours}`) ? [`${why}: ${text}`] : [])),
    ...[message, hint].flatMap(tooLong),
    ...findCommands(text).flatMap((command) => {
      const why = refusalReason(command);
      return why === null ? [] : [`\`/ops ${command}\` is refused (${why}): ${text}`];
    }),
  ];
}

/** A value, a command and a list of names are a word each. */
function tooLong(text: string): readonly string[] {
  const short = text
    .replaceAll(/“[^”]*”|`[^`]*`|\([^)]*\)/gu, "x")
    .replaceAll(/(?:[^\s,]+(?: [^\s,]+)?, )+[^\s,]+/gu, "x");
  return short
    .split(/[.!?:;](?:\s|$)|\n/u)
    .filter((one) => one.split(/\s+/u).filter((word) => word !== "").length > maxWords)
    .map((one) => `more than ${maxWords} words in a sentence: ${one.trim()}`);
}

/** Verbs that tests make up, also as plugins. */
const madeUp = /^(?:(?:argo|flux|query) |lamps\/(?:light|status)\b)/u;

/** As dispatch would, before it looks at any cluster: a word in capitals stands for whatever is right there. */
export function refusalReason(command: string): string | null {
  if (madeUp.test(command)) return null;
  const parsed = parse(command, verbs);
  if (isRefusal(parsed)) return parsed.message;
  for (const [key, param] of Object.entries(parsed.action.params)) {
    const why = wrongWord(param, parsed.typed[key]);
    if (why !== null) return `${key}: ${why}`;
  }
  return null;
}

function wrongWord(param: Param<unknown>, typed: string | undefined): string | null {
  if (param.place === "document" || param.place === "field" || /\b[A-Z]{2,}\b|^N$/u.test(typed ?? "")) return null;
  // The verb's form asks for what is missing.
  if (typed === undefined) return null;
  if (param.place !== "target") return refusalOf(param.read(typed));
  const targets = splitTargetText(param, typed).map((text) => readTarget(text, isBuiltInKind));
  return refusalOf(targets.find(isRefusal));
}

const refusalOf = (read: unknown): string | null => (isRefusal(read) ? read.message : null);
