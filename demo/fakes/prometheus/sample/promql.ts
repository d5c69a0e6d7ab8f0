// Evaluates the subset of PromQL that the fake Prometheus needs.
// `rate` and its like return the last value: the samples are rates already.
import { matches } from "./labels.ts";
import { overTime, rangeFunctions, type Span } from "./ranges.ts";
import { combined, createCall, grouped, highest, type Labels, type Matching, type Value, vector } from "./vectors.ts";

export type { Labels };

export interface SampleSeries {
  readonly labels: Labels;
  /** null where it has no sample, as before its pod began. */
  readonly valueAt: (second: number) => number | null;
}

export type Evaluated = (second: number) => Value;

const token = /\s*("(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|[a-zA-Z_:][\w:]*|\d[\w.]*|=~|!~|[!=<>]=|[-+*/<>(){}[\],=])/y;

const levels: readonly (readonly string[])[] = [
  ["or"],
  ["and"],
  [">", "<", "==", "!=", ">=", "<="],
  ["+", "-"],
  ["*", "/"],
];
const aggregations: Readonly<Record<string, (values: readonly number[]) => number>> = {
  sum: (values) => values.reduce((sum, value) => sum + value, 0),
  max: (values) => Math.max(...values),
  min: (values) => Math.min(...values),
  count: (values) => values.length,
};

/** A range has a bounded number of steps, because people type the demo's queries. */
const maxSteps = 5_000;
const maxRangeSeconds = 90 * 86_400;

const unitSeconds: Readonly<Record<string, number>> = { s: 1, m: 60, h: 3_600, d: 86_400, w: 604_800 };

const toSeconds = (text: string): number =>
  [...text.matchAll(/(\d{1,9})([smhdw])(?!s)/g)].reduce(
    (sum, [, count, unit = ""]) => sum + Number(count) * (unitSeconds[unit] || 0),
    0,
  );
const unquoted = (text: string): string => text.slice(1, -1).replaceAll(/\\(.)/gs, "$1");

export function compilePromql(query: string, held: readonly SampleSeries[]): Evaluated {
  const tokens = [...query.matchAll(new RegExp(token.source, "g"))].map(([, text = ""]) => text);
  let at = 0;
  let lastSpan: Span = { length: 0, step: null };
  const next = (): string => tokens[at++] ?? "";
  const skip = (text: string): boolean => tokens[at] === text && at++ >= 0;
  const list = (end: string): readonly string[] => {
    const found: string[] = [];
    for (let one = next(); one !== end && one !== ""; one = next()) if (one !== ",") found.push(one);
    return found;
  };
  const labelsAfter = (keyword: string): readonly string[] | null => (skip(keyword) && skip("(") ? list(")") : null);

  function binary(level: number): Evaluated {
    const operators = levels[level];
    if (operators === undefined) return withRange();
    let left = binary(level + 1);
    while (operators.includes(tokens[at] ?? "")) {
      const [operator, on, copied] = [next(), labelsAfter("on"), labelsAfter("group_left")];
      const matching: Matching | null = on && { on, copied: copied ?? [] };
      const [before, after] = [left, binary(level + 1)];
      left = (second) => combined(operator, [before(second), after(second)], matching);
    }
    return left;
  }

  function withRange(): Evaluated {
    const inner = one();
    if (skip("[")) {
      const [range = 0, step] = list("]").join("").split(":").map(toSeconds);
      const length = Math.min(range, maxRangeSeconds);
      lastSpan = { length, step: step === undefined ? null : Math.max(step, length / maxSteps, 1) };
    }
    const offset = skip("offset") ? toSeconds(next()) : 0;
    return offset === 0 ? inner : (second) => inner(second - offset);
  }

  function one(): Evaluated {
    const text = next();
    if (text === "(") {
      const inner = binary(0);
      skip(")");
      return inner;
    }
    if (/^\d/.test(text)) return () => Number(text);
    if (/^["']/.test(text)) {
      const value = [{ labels: { text: unquoted(text) }, value: 0 }];
      return () => value;
    }
    const byBefore = labelsAfter("by");
    if (!skip("(")) return selected(text);
    const given: Evaluated[] = [];
    while (at < tokens.length && !skip(")")) {
      given.push(binary(0));
      skip(",");
    }
    return called(text, given, byBefore ?? labelsAfter("by") ?? []);
  }

  function called(name: string, given: readonly Evaluated[], by: readonly string[]): Evaluated {
    const nothing: Evaluated = () => [];
    const [first, last, span] = [given[0] ?? nothing, given.at(-1) ?? nothing, lastSpan];
    if (rangeFunctions.has(name))
      return (second) => overTime(name, last, { span, second, share: given.length > 1 ? Number(first(second)) : 0 });
    if (name === "topk") return (second) => highest(Number(first(second)), vector(last(second)), by);
    const aggregate = aggregations[name];
    if (aggregate !== undefined) return (second) => grouped(vector(first(second)), by, aggregate);
    const call = createCall(name);
    return (second) => call(given.map((argument) => argument(second)));
  }

  function selected(name: string): Evaluated {
    const words = skip("{") ? list("}") : [];
    const found = held.filter(({ labels }) => labels.__name__ === name && matches(labels, words));
    return (second) => {
      const points = found.map(({ labels, valueAt }) => ({ labels, value: valueAt(second) }));
      return points.filter((point): point is { labels: Labels; value: number } => point.value !== null);
    };
  }

  return binary(0);
}
