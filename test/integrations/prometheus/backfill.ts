// Writes the fake Prometheus's series as OpenMetrics, so that the real one can hold the same history.
import type { SampleSeries } from "../../../demo/fakes/prometheus/sample/promql.ts";

/** As few samples as do: a rate over five minutes needs two, and an instant query looks back five minutes. */
const intervals = { counter: 120, gauge: 240 };

/** The times are in seconds. The fake's counters are rates, which are added up here. */
export function* backfill(all: Iterable<SampleSeries>, from: number, until: number): Generator<string> {
  for (const {
    labels: { __name__: name = "", ...labels },
    valueAt,
  } of all) {
    const pairs = Object.entries(labels).map(([label, value]) => `${label}="${value}"`);
    const [series, isCounter] = [`${name}{${pairs.join()}}`, name.endsWith("_total")];
    const step = isCounter ? intervals.counter : intervals.gauge;
    let [lines, total] = ["", 0];
    for (let second = from; second <= until; second += step) {
      const value = valueAt(second);
      total = value === null ? 0 : total + value * step;
      if (value !== null) lines += `${series} ${isCounter ? total.toFixed(3) : Math.round(value)} ${second}\n`;
    }
    yield lines;
  }
  yield "# EOF\n";
}
