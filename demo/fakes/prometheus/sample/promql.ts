// Evaluates the subset of PromQL that the fake Prometheus needs.
// Range functions return the last value: the samples are rates already.
import { matches } from "./labels.ts";
import { matchOf } from "./pattern.ts";

export type Labels = Readonly<Record<string, string>>;

export interface SampleSeries {
  readonly labels: Labels;
  readonly valueAt: (second: number) => number;
}

interface Point {
  readonly labels: Labels;
  readonly value: number;
}

type Value = number | readonly Point[];
export type Evaluated = (second: number) => Value;

const token = /\s*("(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|[a-zA-Z_:][\w:]*|\d[\w.]*|=~|!~|[!=<>]=|[-+*/<>(){}[\],=])/y;

const levels: readonly (readonly string[])[] = [["or"], [">", "<", "==", "!=", ">=", "<="], ["+", "-"], ["*", "/"]];
const aggregations: Readonly<Record<string, (values: readonly number[]) => number>> = {
  sum: (values) => values.reduce((sum, value) => sum + value, 0),
  max: (values) => Math.max(...values),
  min: (values) => Math.min(...values),
  count: (values) => values.length,
};

/** Its series have a value at any time, as if they were scraped very often. Ranges are taken to be in seconds. */
const samplesPerSecond = 10;

export function compilePromql(query: string, held: readonly SampleSeries[]): Evaluated {
  const tokens = [...query.matchAll(new RegExp(token.source, "g"))].map(([, text = ""]) => text);
  let at = 0;
  let lastRange = "";
  const next = (): string => tokens[at++] ?? "";
  const skip = (text: string): boolean => tokens[at] === text && at++ >= 0;
  const list = (end: string): readonly string[] => {
    const found: string[] = [];
    for (let one = next(); one !== end && one !== ""; one = next()) if (one !== ",") found.push(one);
    return found;
  };

  function binary(level: number): Evaluated {
    const operators = levels[level];
    if (operators === undefined) return one();
    let left = binary(level + 1);
    while (operators.includes(tokens[at] ?? "")) {
      const [operator, before, after] = [next(), left, binary(level + 1)];
      left = (second) => combined(operator, before(second), after(second));
    }
    return left;
  }

  function one(): Evaluated {
    const text = next();
    if (text === "(") {
      const inner = binary(0);
      skip(")");
      return inner;
    }
    if (/^\d/.test(text)) return () => Number(text);
    if (/^["']/.test(text)) return () => [{ labels: { text: unquoted(text) }, value: 0 }];
    const by = tokens[at] === "by" ? grouping() : null;
    if (!skip("(")) return selected(text);
    const given: Evaluated[] = [];
    while (at < tokens.length && !skip(")")) {
      given.push(binary(0));
      skip(",");
    }
    if (text === "count_over_time") {
      const value = Number.parseInt(lastRange, 10) * samplesPerSecond;
      return (second) => vector(given[0]?.(second) ?? []).map((point) => withoutName({ ...point, value }));
    }
    const aggregate = aggregations[text];
    if (aggregate === undefined)
      return (second) =>
        called(
          text,
          given.map((argument) => argument(second)),
        );
    const labels = by ?? (tokens[at] === "by" ? grouping() : []);
    return (second) => grouped(vector(given[0]?.(second) ?? []), labels, aggregate);
  }

  function grouping(): readonly string[] {
    at += 2;
    return list(")");
  }

  function selected(name: string): Evaluated {
    const words = skip("{") ? list("}") : [];
    if (skip("[")) [lastRange = ""] = list("]");
    const found = held.filter(({ labels }) => labels.__name__ === name && matches(labels, words));
    return (second) => found.map(({ labels, valueAt }) => ({ labels, value: valueAt(second) }));
  }

  return binary(0);
}

const vector = (value: Value): readonly Point[] => (typeof value === "number" ? [{ labels: {}, value }] : value);
const unquoted = (text: string): string => text.slice(1, -1).replaceAll(/\\(.)/gs, "$1");

function withoutName({ labels: { __name__: _, ...labels }, value }: Point): Point {
  return { labels, value };
}

const keyOf = ({ labels: { __name__: _, ...labels } }: Point): string => JSON.stringify(Object.entries(labels).sort());

function grouped(points: readonly Point[], by: readonly string[], aggregate: (values: readonly number[]) => number) {
  const groups = Map.groupBy(points, ({ labels }) => JSON.stringify(by.map((label) => [label, labels[label] ?? ""])));
  return [...groups].map(([key, members]) => ({
    labels: Object.fromEntries(JSON.parse(key) as readonly (readonly [string, string])[]),
    value: aggregate(members.map(({ value }) => value)),
  }));
}

function combined(operator: string, left: Value, right: Value): Value {
  if (operator === "or") {
    const keys = new Set(vector(left).map(keyOf));
    return [...vector(left), ...vector(right).filter((point) => !keys.has(keyOf(point)))];
  }
  if (typeof left === "number" && typeof right === "number") return calculated(operator, left, right) ?? 0;
  const isCompared = /[<>=]/.test(operator);
  const others = typeof right === "number" ? null : new Map(right.map((point) => [keyOf(point), point.value]));
  if (typeof left === "number") return vector(right).map((one) => result(one, calculated(operator, left, one.value)));
  return left.flatMap((point) => {
    const other = others === null ? Number(right) : others.get(keyOf(point));
    const value = other === undefined ? null : calculated(operator, point.value, other);
    return value === null ? [] : [isCompared ? point : result(point, value)];
  });
}

const result = (point: Point, value: number | null): Point => ({ ...withoutName(point), value: value ?? 0 });

/** null: the comparison does not hold. */
function calculated(operator: string, left: number, right: number): number | null {
  const held = { ">": left > right, "<": left < right, "==": left === right, "!=": left !== right }[operator];
  if (held !== undefined) return held ? left : null;
  return { "+": left + right, "-": left - right, "*": left * right }[operator] ?? left / right;
}

function called(name: string, given: readonly Value[]): Value {
  const points = vector(
    given.findLast((value) => typeof value !== "number" && value[0]?.labels.text === undefined) ?? [],
  );
  if (name === "histogram_quantile") return quantiles(Number(given[0]), points);
  if (name !== "label_replace") return points.map(withoutName);
  const [to = "", as = "", from = "", pattern = ""] = given.slice(1).map((value) => vector(value)[0]?.labels.text);
  return points.map(({ labels, value }) => {
    const found = matchOf(pattern, labels[from] ?? "");
    return { labels: found === null ? labels : { ...labels, [to]: as.replace("$1", found) }, value };
  });
}

function quantiles(share: number, points: readonly Point[]): readonly Point[] {
  const all = Map.groupBy(points.map(withoutName), ({ labels: { le: _, ...labels } }) => JSON.stringify(labels));
  return [...all].map(([key, buckets]) => {
    const sorted = buckets
      .map(({ labels, value }) => ({ le: Number(labels.le?.replace("+Inf", "Infinity")), value }))
      .toSorted((a, b) => a.le - b.le);
    const wanted = share * (sorted.at(-1)?.value ?? 0);
    const index = sorted.findIndex(({ value }) => value >= wanted);
    const [below, there] = [sorted[index - 1] ?? { le: 0, value: 0 }, sorted[index] ?? { le: 0, value: 1 }];
    const part = (wanted - below.value) / (there.value - below.value);
    const value = Number.isFinite(there.le) ? below.le + (there.le - below.le) * part : below.le;
    return { labels: JSON.parse(key) as Labels, value };
  });
}
