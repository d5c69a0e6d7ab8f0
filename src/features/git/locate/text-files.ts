// Edits files that are not read as YAML: lines of `KEY=VALUE`, and a file that is one value as a whole.
import type { Json } from "../../../core/json/json.ts";
import type { YamlNode } from "../../../core/ports/yaml-outline.ts";
import type { Splice } from "../../../core/records/git.ts";

export type TextFormat = "lines" | "whole";

/** One scalar for each line, or for the file, so that a diff hides a secret as it does in YAML. */
export function outlineText(text: string, format: TextFormat): readonly YamlNode[] {
  return [...text.matchAll(format === "lines" ? /[^\r\n]+/g : /.+/gs)].map(({ 0: value, index: start }) => {
    return { kind: "scalar", style: "fixed", value, start, end: start + value.length };
  });
}

interface EnvLine {
  readonly key: string;
  readonly value: string;
  /** undefined removes the line. */
  splice(value: Json | undefined): Splice;
}

/** Kustomize skips a byte order mark, indentation and comments, and takes the rest of a line as it is. Source: api/kv/kv.go. */
export function readEnvLines(text: string): readonly EnvLine[] {
  const lines = text.matchAll(/(?<=^\uFEFF?|\n)([ \t]*([^\s#=][^\r\n=]*)=)([^\r\n]*)/g);
  return [...lines].map(({ 0: line, 1: head = "", 2: key = "", 3: value = "", index }) => ({
    key,
    value,
    splice: (next) =>
      next === undefined
        ? removeLine(text, index, line.length)
        : { offset: index + head.length, length: value.length, text: String(next) },
  }));
}

/** A line goes with the line end before it, as in YAML. Only the first one takes its own. */
function removeLine(text: string, start: number, length: number): Splice {
  const before = /\r?\n$/.exec(text.slice(Math.max(start - 2, 0), start))?.[0].length ?? 0;
  const after = before > 0 ? 0 : (/^\r?\n/.exec(text.slice(start + length, start + length + 2))?.[0].length ?? 0);
  return { offset: start - before, length: before + length + after, text: "" };
}

export function appendLine(text: string, line: string): Splice {
  const lineEnd = text.includes("\r\n") ? "\r\n" : "\n";
  const offset = text.replace(/\r?\n$/, "").length;
  const isEmpty = /^\uFEFF?$/.test(text);
  return { offset, length: 0, text: isEmpty ? line + lineEnd : lineEnd + line };
}

/** Keeps the lines at both ends that stay the same. Each part begins with the end of the line before it. */
export function replaceLines(old: string, next: string): Splice {
  const [before = [], after = []] = [old, next].map((text) => text.split(/(?=\r\n|(?<!\r)\n)/));
  let offset = 0;
  while (before.length > 0 && before[0] === after[0]) {
    offset += before.shift()?.length ?? 0;
    after.shift();
  }
  while (before.length > 0 && before.at(-1) === after.at(-1)) for (const side of [before, after]) side.pop();
  return { offset, length: before.join("").length, text: after.join("") };
}
