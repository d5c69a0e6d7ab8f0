// The port through which verbs query one Prometheus.
import type { ClusterView } from "../../core/config/cluster-scope.ts";
import type { Refusal } from "../../core/refusal.ts";
import type { Series } from "./series.ts";
import type { Rule, ScrapeTarget } from "./state.ts";

export interface PromqlResult {
  readonly series: readonly Series[];
  /** Prometheus's own warnings, such as a remote storage that did not answer. */
  readonly warnings: readonly string[];
}

export interface Range {
  readonly fromMs: number;
  readonly untilMs: number;
  readonly stepMs: number;
}

export interface Prometheus {
  readonly title: string;
  /** The clusters that its answers cover. */
  readonly view: ClusterView;
  /** The same server without the cluster matcher, where this port adds one. */
  readonly whole?: Prometheus;
  /** The configured queries: name → PromQL. */
  readonly queries: Readonly<Record<string, string>>;
  /** An instant query: each series has one sample. `signal` is a deadline shared with other calls. */
  at(query: string, ms: number, signal?: AbortSignal): Promise<PromqlResult | Refusal>;
  /** An instant query over weeks of samples, which may take a minute. */
  slowAt(query: string, ms: number): Promise<PromqlResult | Refusal>;
  /** Each series has a sample for each step in which it had a value. */
  over(query: string, range: Range, signal?: AbortSignal): Promise<PromqlResult | Refusal>;
  /** Returns the names of the metrics that match one of the selectors. */
  names(
    selectors: readonly string[],
    range: Omit<Range, "stepMs">,
    signal?: AbortSignal,
  ): Promise<readonly string[] | Refusal>;
  /** Returns the label's values among the targets that it scrapes now. */
  labelValues(label: string): Promise<readonly string[] | Refusal>;
  targets(): Promise<readonly ScrapeTarget[] | Refusal>;
  rules(signal?: AbortSignal): Promise<readonly Rule[] | Refusal>;
}
