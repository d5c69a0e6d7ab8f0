// Registers the bot's metrics and Node's process metrics with prom-client.
import { Counter, collectDefaultMetrics, Gauge, Histogram, Registry } from "prom-client";
import { type Family, type FamilyName, families } from "./families.ts";

type MetricName<Kind extends Family["kind"]> = {
  [Name in FamilyName]: (typeof families)[Name]["kind"] extends Kind ? Name : never;
}[FamilyName];

type Labels = Readonly<Record<string, string>>;

export interface Metrics {
  count(name: MetricName<"counter">, labels?: Labels, by?: number): void;
  set(name: MetricName<"gauge">, value: number, labels?: Labels): void;
  /** Clears the gauge for all labels. */
  forget(name: MetricName<"gauge">): void;
  /** In seconds. */
  observe(name: MetricName<"histogram">, seconds: number, labels?: Labels): void;
  readonly contentType: string;
  text(): Promise<string>;
  /** Removes all metrics from the registry. */
  close(): void;
}

export function makeMetrics(): Metrics {
  const registry = new Registry();
  const counters = new Map<string, Counter>();
  const gauges = new Map<string, Gauge>();
  const histograms = new Map<string, Histogram>();
  for (const [name, family] of Object.entries(families) as readonly (readonly [string, Family])[]) {
    const common = { name, help: family.help, labelNames: Object.keys(family.labels ?? {}), registers: [registry] };
    switch (family.kind) {
      case "counter":
        counters.set(name, new Counter(common));
        break;
      case "gauge":
        gauges.set(name, new Gauge(common));
        break;
      case "histogram":
        histograms.set(name, new Histogram({ ...common, buckets: [...(family.buckets ?? [])] }));
        break;
      default:
        family.kind satisfies never;
    }
  }
  const merged = Registry.merge([registry, processRegistry()]);
  return {
    count: (name, labels = {}, by = 1) => counters.get(name)?.inc(labels, by),
    set: (name, value, labels = {}) => gauges.get(name)?.set(labels, value),
    forget: (name) => {
      gauges.get(name)?.reset();
      // Without labels, a reset reports 0, which could be read as healthy.
      if (!("labels" in families[name])) gauges.get(name)?.remove();
    },
    observe: (name, seconds, labels) =>
      labels === undefined ? histograms.get(name)?.observe(seconds) : histograms.get(name)?.observe(labels, seconds),
    contentType: merged.contentType,
    text: () => merged.metrics(),
    close: () => merged.clear(),
  };
}

/** Every Node program exports these names, and `job` varies by release or scrape, so this label marks them as ours. */
const processLabel = { program: "countersign" };

let cachedProcessRegistry: Registry | null = null;

/** Created once: prom-client can't stop its timer and GC observer, so each restart would leak one of each. */
function processRegistry(): Registry {
  if (cachedProcessRegistry !== null) return cachedProcessRegistry;
  cachedProcessRegistry = new Registry();
  // Sample the event loop's lag every 20 ms. A finer resolution costs more than it is worth.
  collectDefaultMetrics({ register: cachedProcessRegistry, labels: processLabel, eventLoopMonitoringPrecision: 20 });
  return cachedProcessRegistry;
}

/** The names and help texts of prom-client's process metrics, in the installed version. */
export async function processFamilies(): Promise<readonly { readonly name: string; readonly help: string }[]> {
  const all = await processRegistry().getMetricsAsJSON();
  return all.map(({ name, help }) => ({ name, help }));
}
