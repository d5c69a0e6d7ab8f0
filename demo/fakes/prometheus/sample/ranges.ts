// The functions of PromQL over a range or a subquery, for the fake Prometheus.
import { type Labels, type Point, seriesKey, type Value, vector, withoutName } from "./vectors.ts";

/** In seconds. Only a subquery has a step. */
export interface Span {
  readonly length: number;
  readonly step: number | null;
}

/** Its series have a value at any time, as if they were scraped very often. A range is probed at this interval. */
const probeSeconds = 300;
const samplesPerSecond = 10;

export const rangeFunctions: ReadonlySet<string> = new Set(["max_over_time", "count_over_time", "quantile_over_time"]);

export function overTime(
  name: string,
  valueAt: (second: number) => Value,
  { span, second, share }: { readonly span: Span; readonly second: number; readonly share: number },
): readonly Point[] {
  const step = span.step ?? probeSeconds;
  // The steps of a subquery are multiples of its step, whenever it is asked.
  const last = span.step === null ? second : Math.floor(second / step) * step;
  const probes = Math.max(1, Math.floor(span.length / step));
  const found = new Map<string, { readonly labels: Labels; readonly values: number[] }>();
  for (let probe = 0; probe < probes; probe++)
    for (const { labels, value } of vector(valueAt(last - probe * step))) {
      const series = found.get(seriesKey(labels)) ?? { labels: withoutName(labels), values: [] };
      if (series.values.push(value) === 1) found.set(seriesKey(labels), series);
    }
  const samplesPerProbe = span.step === null ? (span.length * samplesPerSecond) / probes : 1;
  return [...found.values()].map(({ labels, values }) => {
    if (name === "count_over_time") return { labels, value: values.length * samplesPerProbe };
    return { labels, value: quantile(name === "max_over_time" ? 1 : share, values) };
  });
}

/** Source: prometheus/promql/quantile.go, which interpolates between the two nearest values. */
function quantile(share: number, values: readonly number[]): number {
  const sorted = Float64Array.from(values).sort();
  const rank = share * (sorted.length - 1);
  const [below = 0, above = 0] = [sorted[Math.floor(rank)], sorted[Math.ceil(rank)]];
  return below + (above - below) * (rank % 1);
}
