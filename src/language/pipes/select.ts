// Runs the stages of a pipe over the texts of rows. Patterns run on RE2, whose time is linear in the text.

import { RE2JS } from "re2js";
import { mapInSlices } from "../../core/async/event-loop.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import type { Grep, Stage } from "./stages.ts";

export interface Selection {
  /** The indexes of the rows that are left, in order. */
  readonly kept: readonly number[];
  /** Those that the last grep matched, without the rows around them. */
  readonly hits: readonly number[];
  /** How many rows pass all greps. null without a grep, or if rows were cut off before one. */
  readonly matched: number | null;
}

/** RE2 takes up to one step for each instruction and character. These bounds keep that to about a second. */
const maxInstructions = 500;
const maxSteps = 40_000_000;

export async function selectRows(rows: readonly string[], stages: readonly Stage[]): Promise<Selection | Refusal> {
  let kept = [...rows.keys()];
  let hits: readonly number[] = [];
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
    const passes = await mapInSlices(texts, (text) => matches(text) !== stage.options.has("v"));
    const all = [...passes.keys()].filter((at) => passes[at]);
    matched = isShortened ? null : all.length;
    isShortened ||= all.length > stage.max;
    passes.fill(false, all[stage.max] ?? passes.length);
    hits = kept.filter((_, at) => passes[at]);
    kept = kept.filter((_, at) => passes.slice(Math.max(0, at - stage.after), at + stage.before + 1).includes(true));
  }
  return { kept, hits, matched };
}

const refuseSlow = (): Refusal =>
  refuse("too-long", "That pattern would take too long.", "Use a simpler one, or grep for a plain word first.");

/** Returns the matches in each text, for -o. Each search may read to the text's end, so each counts towards the bound. */
export async function findMatches(
  texts: readonly string[],
  { patterns, options }: Grep,
): Promise<readonly (readonly string[])[] | Refusal> {
  const sources = patterns.map((pattern) =>
    options.has("F") ? RE2JS.quote(pattern) : toRe2(pattern, options.has("E")),
  );
  const compiled = compile([`(${sources.join("|")})`], options);
  if (isRefusal(compiled)) return compiled;
  let steps = 0;
  const findAll = (pattern: RE2JS, text: string): readonly string[] => {
    const matcher = pattern.matcher(text);
    const found: string[] = [];
    for (let from = 0; from < text.length && steps <= maxSteps && matcher.find(from);) {
      const match = matcher.group(1);
      if (match) found.push(match);
      from = matcher.end(1) + (match ? 0 : 1);
      steps += pattern.programSize() * (text.length - from);
    }
    return found;
  };
  const all = await mapInSlices(texts, (text) => compiled.flatMap((pattern) => findAll(pattern, text)));
  return steps > maxSteps ? refuseSlow() : all;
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
    return refuseSlow();
  return (text) => compiled.some((pattern) => pattern.matcher(text).find());
}

function compile(sources: readonly string[], options: Grep["options"]): readonly RE2JS[] | Refusal {
  // POSIX takes the longest alternative, and Perl the first.
  const longest = options.has("o") && !options.has("P") ? RE2JS.LONGEST_MATCH : 0;
  const flags = longest | RE2JS.MULTILINE | RE2JS.DOTALL | (options.has("i") ? RE2JS.CASE_INSENSITIVE : 0);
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
