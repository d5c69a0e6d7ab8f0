// The operators and functions of PromQL on the values of one moment, for the fake Prometheus.
import { matchOf } from "./pattern.ts";

export type Labels = Readonly<Record<string, string>>;

export interface Point {
  readonly labels: Labels;
  readonly value: number;
}

export type Value = number | readonly Point[];

/** `on (…) group_left (…)`. */
export interface Matching {
  readonly on: readonly string[];
  readonly copied: readonly string[];
}

export const vector = (value: Value): readonly Point[] => (typeof value === "number" ? [{ labels: {}, value }] : value);

/** A subquery meets the same labels at thousands of steps. */
function cached<T>(compute: (labels: Labels) => T): (labels: Labels) => T {
  const known = new WeakMap<Labels, T>();
  return (labels) => {
    const result = known.get(labels) ?? compute(labels);
    known.set(labels, result);
    return result;
  };
}

export const withoutName = cached(({ __name__: _, ...labels }): Labels => labels);
export const seriesKey = cached((labels) => JSON.stringify(Object.entries(withoutName(labels)).sort()));
const pick = (labels: Labels, names: readonly string[]): Labels =>
  Object.fromEntries(names.map((name) => [name, labels[name] ?? ""]));
const keyBy = (labels: Labels, names: readonly string[]): string => names.map((name) => labels[name] ?? "").join("\0");

const groupsBy = (points: readonly Point[], by: readonly string[]): readonly (readonly Point[])[] => [
  ...Map.groupBy(points, ({ labels }) => keyBy(labels, by)).values(),
];

export function grouped(
  points: readonly Point[],
  by: readonly string[],
  aggregate: (all: readonly number[]) => number,
) {
  return groupsBy(points, by).map((members) => ({
    labels: pick(members[0]?.labels ?? {}, by),
    value: aggregate(members.map(({ value }) => value)),
  }));
}

export const highest = (count: number, points: readonly Point[], by: readonly string[]): readonly Point[] =>
  groupsBy(points, by).flatMap((members) => members.toSorted((a, b) => b.value - a.value).slice(0, count));

export function combined(operator: string, [left, right]: readonly [Value, Value], matching: Matching | null): Value {
  const key = ({ labels }: Point): string => (matching === null ? seriesKey(labels) : keyBy(labels, matching.on));
  if (operator === "or") {
    const keys = new Set(vector(left).map(key));
    return [...vector(left), ...vector(right).filter((point) => !keys.has(key(point)))];
  }
  if (typeof left === "number" && typeof right === "number") return calculated(operator, left, right) ?? 0;
  if (typeof left === "number") return vector(right).map((one) => result(one, calculated(operator, left, one.value)));
  const others = new Map(vector(right).map((point) => [key(point), point]));
  if (operator === "and") return left.filter((point) => others.has(key(point)));
  return left.flatMap((point) => {
    const other = typeof right === "number" ? { labels: {}, value: right } : others.get(key(point));
    const value = other === undefined ? null : calculated(operator, point.value, other.value);
    if (other === undefined || value === null) return [];
    if (/[<>=]/.test(operator)) return [point];
    if (matching === null) return [result(point, value)];
    return [{ labels: { ...withoutName(point.labels), ...pick(other.labels, matching.copied) }, value }];
  });
}

const result = ({ labels }: Point, value: number | null): Point => ({ labels: withoutName(labels), value: value ?? 0 });

/** null: the comparison does not hold. */
function calculated(operator: string, left: number, right: number): number | null {
  const [isAbove, isBelow] = [left > right, left < right];
  const held = {
    ">": isAbove,
    "<": isBelow,
    ">=": !isBelow,
    "<=": !isAbove,
    "==": left === right,
    "!=": left !== right,
  }[operator];
  if (held !== undefined) return held ? left : null;
  return { "+": left + right, "-": left - right, "*": left * right }[operator] ?? left / right;
}

/** Returns one use of the function in a query, whose texts are the same at every step. */
export function createCall(name: string): (given: readonly Value[]) => Value {
  let relabel: ((labels: Labels) => Labels) | undefined;
  return (given) => {
    const points = vector(
      given.findLast((value) => typeof value !== "number" && value[0]?.labels.text === undefined) ?? [],
    );
    if (name === "histogram_quantile") return quantiles(Number(given[0]), points);
    if (name !== "label_replace") return points.map((point) => result(point, point.value));
    const [to = "", as = "", from = "", pattern = ""] = given.slice(1).map((value) => vector(value)[0]?.labels.text);
    const replace =
      relabel ??
      cached((labels) => {
        const found = matchOf(pattern, labels[from] ?? "");
        return found === null ? labels : { ...labels, [to]: as.replace("$1", found) };
      });
    relabel = replace;
    return points.map(({ labels, value }) => ({ labels: replace(labels), value }));
  };
}

function quantiles(share: number, points: readonly Point[]): readonly Point[] {
  const all = Map.groupBy(points, ({ labels: { le: _, __name__: __, ...labels } }) => JSON.stringify(labels));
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
