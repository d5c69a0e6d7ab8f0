// Splits the text of `--set` into keys and values.
// Source: helm pkg/strvals/parser.go. Input that Helm silently drops or misreads, such as an empty key or a key with a
// space, is an error here.

import type { ValuePath } from "../../../core/records/helm.ts";

export interface Pair {
  readonly path: ValuePath;
  /** A list for `{a,b}`. */
  readonly value: string | readonly string[];
}

/** `problem` follows "Part N of --set", and quotes nothing: the text may be a credential. */
export interface Malformed {
  readonly part: number;
  readonly problem: string;
}

const maxIndex = 1_000;
const maxDepth = 30;

const key = String.raw`(?:\\.|[^\\.,=[])+(?:\[\d+\])*`;
const keyPattern = new RegExp(String.raw`^${key}(?:\.${key})*(?==)`, "s");
const stepPattern = /\[(\d+)\]|((?:\\.|[^\\.[])+)/gs;
const listPattern = /^\{((?:\\.|[^\\}])*)\}(?:,|$)/s;
const textPattern = /^(?!\{)((?:\\.|[^\\,])*)(?:,|$)/s;

const unescapeText = (text: string): string => text.replaceAll(/\\(.)/gs, "$1");

export function parsePairs(text: string): readonly Pair[] | Malformed {
  const pairs: Pair[] = [];
  for (let rest = text; rest !== "" || pairs.length === 0;) {
    const malformed = (problem: string): Malformed => ({ part: pairs.length + 1, problem });
    const [typedKey] = keyPattern.exec(rest) ?? [];
    if (typedKey === undefined) return malformed(String.raw`is not KEY=VALUE. Write a comma inside a value as \,`);
    const path = parsePath(typedKey);
    const problem = checkPath(path);
    if (problem !== null) return malformed(problem);
    rest = rest.slice(typedKey.length + 1);
    const list = listPattern.exec(rest);
    const [consumed, typed = ""] = list ?? textPattern.exec(rest) ?? [];
    if (consumed === undefined) return malformed("has a list that does not end with }, or ends with a backslash.");
    pairs.push({ path, value: list === null ? unescapeText(typed) : parseItems(typed) });
    rest = rest.slice(consumed.length);
  }
  return pairs;
}

/** Helm's manual puts double quotes around a key with dots, for the shell to remove. */
function parsePath(typed: string): ValuePath {
  return [...typed.matchAll(stepPattern)].map(([, index, name = ""]) =>
    index === undefined ? unescapeText(name).replace(/^"(.+)"$/s, "$1") : Number(index),
  );
}

function checkPath(path: ValuePath): string | null {
  if (path.some((step) => typeof step === "string" && /[\s"'`\\\p{C}]/u.test(step)))
    return String.raw`has a space, a quote or a backslash in its key. Write a dot inside a key as \.`;
  if (path.some((step) => typeof step === "number" && step > maxIndex)) return `has an index above ${maxIndex}.`;
  return path.length > maxDepth ? `has more than ${maxDepth} levels.` : null;
}

/** As in Helm, `{}` is a list of one empty text. */
const parseItems = (typed: string): readonly string[] =>
  [...`${typed},`.matchAll(/((?:\\.|[^\\,])*),/gs)].map(([, item = ""]) => unescapeText(item));

/** Returns the canonical spelling of a value, which Helm reads back as the same value. */
export function formatValue(value: Pair["value"]): string {
  if (typeof value === "string") return value.replaceAll(/^\{|[,\\]/g, "\\$&");
  return `{${value.map((item) => item.replaceAll(/[,}\\]/g, "\\$&")).join(",")}}`;
}
