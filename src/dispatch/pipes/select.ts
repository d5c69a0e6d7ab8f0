// Runs the stages of a pipe over the texts of rows. Patterns run on RE2, whose time is linear in the text.

import { RE2JS } from "re2js";
import { mapInSlices } from "../../core/async/event-loop.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import type { Grep, Stage } from "./stages.ts";

export interface Selection {
  /** The indexes of the rows that are left, in order. */
  readonly kept: readonly number[];
  /** How many rows pass all greps. null without a grep, or if rows were cut off before one. */
  readonly matched: number | null;
}

/** RE2 takes up to one step for each instruction and character. These bounds keep that to about a second. */
const maxInstructions = 500;
const maxSteps = 40_000_000;

export async function selectRows(rows: readonly string[], stages: readonly Stage[]): Promise<Selection | Refusal> {
  let kept = [...rows.keys()];
  let [matched, isShortened]: [number | null, boolean] = [null, false];
  for (const stage of stages) {
    if (stage.kind === "count" || stage.kind === "reshape") continue;
    if (stage.kind !== "grep") {
      const start = stage.kind === "head" ? 0 : stage.kind === "from" ? stage.count - 1 : kept.length - stage.count;
      kept = kept.slice(Math.max(0, start), stage.kind === "head" ? stage.count : undefined);
      isShortened = true;
      continue;
    }
    const texts = kept.map((index) => rows[index] ?? "");
    const matches = compileGrep(stage, texts);
    if (isRefusal(matches)) return matches;
    const hits = await mapInSlices(texts, (text) => matches(text) !== stage.options.has("v"));
    matched = isShortened ? null : hits.filter((hit) => hit).length;
    kept = kept.filter((_, at) => hits.slice(Math.max(0, at - stage.after), at + stage.before + 1).includes(true));
  }
  return { kept, matched };
}

/** A row's cells and lines are joined by line breaks, so `^` and `$` fit each of them, and `.*` runs across them. */
function compileGrep({ patterns, options }: Grep, texts: readonly string[]): ((text: string) => boolean) | Refusal {
  const isPlain = options.has("F") || patterns.every((pattern) => !/[\\.*+?^$|()[\]{}]/.test(pattern));
  if (isPlain && !options.has("w")) {
    const fold = (text: string): string => (options.has("i") ? text.toLowerCase() : text);
    return (text) => patterns.some((pattern) => fold(text).includes(fold(pattern)));
  }
  const sources = patterns.map((pattern) => (isPlain ? RE2JS.quote(pattern) : toRe2(pattern, options.has("E"))));
  const compiled = compile(sources, options);
  if (isRefusal(compiled)) return compiled;
  const size = compiled.reduce((sum, pattern) => sum + pattern.programSize(), 0);
  if (size > maxInstructions || size * texts.reduce((sum, { length }) => sum + length, 0) > maxSteps)
    return refuse(
      "too-long",
      "That pattern would take too long.",
      "Use a simpler one, or grep for a plain word first.",
    );
  return (text) => compiled.some((pattern) => pattern.matcher(text).find());
}

function compile(sources: readonly string[], options: Grep["options"]): readonly RE2JS[] | Refusal {
  const flags = RE2JS.MULTILINE | RE2JS.DOTALL | (options.has("i") ? RE2JS.CASE_INSENSITIVE : 0);
  try {
    return sources.map((source) => RE2JS.compile(options.has("w") ? `(?:^|\\W)(?:${source})(?:\\W|$)` : source, flags));
  } catch (error) {
    return refuse(
      "bad-argument",
      `grep's pattern is not valid: ${error instanceof Error ? error.message : "unknown"}.`,
      "To look for the text as it is, write `| grep -F TEXT`.",
    );
  }
}

/** Without -E, `|+?(){}` are ordinary characters, and a backslash makes them operators. */
function toRe2(pattern: string, isExtended: boolean): string {
  return pattern.replaceAll(/\[\^?\]?(?:\[:\w+:\]|[^\]])*\]|\\.|[|+?(){}]|^\*/gs, (found) => {
    if (found === "\\<" || found === "\\>") return "\\b";
    if (found === "*") return "\\*";
    if (isExtended || found.startsWith("[")) return found;
    return found.length === 1 ? `\\${found}` : found.replace(/^\\(?=[|+?(){}])/, "");
  });
}
