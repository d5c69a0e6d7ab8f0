// Counts each pod's requests, scrapes them, and answers the product's PromQL from the samples.

import { compilePromql, type Labels } from "../../../demo/fakes/prometheus/sample/promql.ts";
import { type Point, seriesKey, vector } from "../../../demo/fakes/prometheus/sample/vectors.ts";
import type { PromqlResult, Range } from "../../../src/integrations/prometheus/port.ts";

interface Counter {
  readonly labels: Labels;
  readonly seconds: number[];
  readonly values: number[];
  value: number;
}

export const counterName = "http_requests_total";

export class Metrics {
  /** By pod, then by status code. */
  readonly #counters = new Map<string, Map<string, Counter>>();
  readonly #compiled = new Map<string, (second: number) => readonly Point[]>();
  readonly #answers = new Map<string, Map<number, readonly Point[]>>();
  #scrapedAt = 0;

  /** A counter appears with its first request. */
  count(labels: { readonly namespace: string; readonly pod: string; readonly code: string }, added: number): void {
    if (added <= 0) return;
    const ofPod = this.#counters.get(labels.pod) ?? new Map<string, Counter>();
    const known = ofPod.get(labels.code);
    if (known !== undefined) {
      known.value += added;
      return;
    }
    const counter = { labels: { __name__: counterName, ...labels }, seconds: [], values: [], value: added };
    this.#counters.set(labels.pod, ofPod.set(labels.code, counter));
    this.#compiled.clear();
  }

  scrape(pod: string, atMs: number): void {
    this.#scrapedAt = atMs;
    for (const { seconds, values, value } of this.#counters.get(pod)?.values() ?? []) {
      seconds.push(atMs / 1_000);
      values.push(value);
    }
  }

  forget(): void {
    for (const map of [this.#counters, this.#compiled, this.#answers]) map.clear();
  }

  has(selector: string, { fromMs, untilMs }: Omit<Range, "stepMs">): boolean {
    const isInRange = ({ seconds }: Counter) => countUntil(seconds, untilMs / 1e3) > countUntil(seconds, fromMs / 1e3);
    return selector.includes(counterName) && this.#selected(selector).some(isInRange);
  }

  over(query: string, { fromMs, untilMs, stepMs }: Range): PromqlResult {
    const answers = this.#answers.get(query) ?? new Map<number, readonly Point[]>();
    this.#answers.set(query, answers);
    const series = new Map<string, { labels: Labels; samples: (readonly [number, number])[] }>();
    for (let ms = fromMs; ms <= untilMs; ms += stepMs) {
      const points = answers.get(ms) ?? (this.#compiled.get(query) ?? this.#compile(query))(ms / 1_000);
      if (ms < this.#scrapedAt) answers.set(ms, points);
      for (const { labels, value } of points) {
        const one = series.get(seriesKey(labels)) ?? { labels, samples: [] };
        if (one.samples.push([ms, value]) === 1) series.set(seriesKey(labels), one);
      }
    }
    return { series: [...series.values()], warnings: [] };
  }

  /** Only a shortcut: the query's own matchers decide. */
  #selected(query: string): readonly Counter[] {
    const pods = new RegExp(`^(?:${JSON.parse(/pod=~("[^"]*")/.exec(query)?.[1] ?? '".*"')})$`);
    const names = [...this.#counters.keys()].filter((pod) => pods.test(pod));
    return names.flatMap((pod) => [...(this.#counters.get(pod)?.values() ?? [])]);
  }

  /** The sample PromQL takes its series as rates, so the function over the range is computed here. */
  #compile(query: string): (second: number) => readonly Point[] {
    const length = Number(/\[(\d+)s\]/.exec(query)?.[1]);
    if (Number.isNaN(length)) throw new Error(`the simulated Prometheus can't answer ${query}`);
    const kind = query.includes("== 1") ? "first" : query.includes("count_over_time") ? "count" : "rate";
    const held = this.#selected(query).map((counter) => ({
      labels: counter.labels,
      valueAt: (second: number) => overRange(counter, kind, { second, length }),
    }));
    const simple = query.replace(/ \* \(count_over_time.*== 1\)/, "").replace("count_over_time", "rate");
    const evaluate = compilePromql(simple, held);
    const compiled = (second: number): readonly Point[] => vector(evaluate(second));
    this.#compiled.set(query, compiled);
    return compiled;
  }
}

const countUntil = (seconds: readonly number[], until: number): number =>
  seconds.findLastIndex((second) => second <= until) + 1;

function overRange(
  { seconds, values }: Counter,
  kind: "first" | "count" | "rate",
  { second, length }: { readonly second: number; readonly length: number },
): number | null {
  const first = countUntil(seconds, second - length);
  const last = countUntil(seconds, second) - 1;
  if (last < first) return null;
  if (kind === "count") return last - first + 1;
  const from = seconds[first] ?? 0;
  const until = seconds[last] ?? 0;
  if (kind === "first") return first === last && second - until <= 300 ? (values[last] ?? 0) : null;
  if (first === last) return null;
  // Prometheus extrapolates to the range's ends, but only by half an interval where a series begins or ends.
  const interval = (until - from) / (last - first);
  const beyond = (gap: number): number => (gap < 1.1 * interval ? gap : interval / 2);
  const covered = until - from + beyond(from - (second - length)) + beyond(second - until);
  return (((values[last] ?? 0) - (values[first] ?? 0)) / (until - from)) * (covered / length);
}
