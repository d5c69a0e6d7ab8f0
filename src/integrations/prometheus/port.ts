// The port through which verbs query one Prometheus.
import type { ClusterView } from "../../core/config/cluster-scope.ts";
import type { Refusal } from "../../core/refusal.ts";
import type { Series } from "./series.ts";
import type { Rule, ScrapeTarget } from "./state.ts";

export interface Answered {
  readonly series: readonly Series[];
  /** Prometheus's own, such as a remote storage that did not answer. */
  readonly warnings: readonly string[];
}

export interface Range {
  readonly fromMs: number;
  readonly untilMs: number;
  readonly stepMs: number;
}

export interface Prometheus {
  readonly title: string;
  /** The clusters that its answers are of. */
  readonly view: ClusterView;
  /** The same server without the cluster matcher, where this port adds one. */
  readonly whole?: Prometheus;
  /** Name → PromQL, of the configuration. */
  readonly queries: Readonly<Record<string, string>>;
  /** As of one moment: each series has one sample. `signal`: what the call shares its time with. */
  at(query: string, ms: number, signal?: AbortSignal): Promise<Answered | Refusal>;
  /** Each series has a sample for each step in which it had a value. */
  over(query: string, range: Range, signal?: AbortSignal): Promise<Answered | Refusal>;
  /** Of the metrics that one of the selectors fits. */
  names(
    selectors: readonly string[],
    range: Omit<Range, "stepMs">,
    signal?: AbortSignal,
  ): Promise<readonly string[] | Refusal>;
  /** Those of the targets that it scrapes now. */
  labelValues(label: string): Promise<readonly string[] | Refusal>;
  targets(): Promise<readonly ScrapeTarget[] | Refusal>;
  rules(signal?: AbortSignal): Promise<readonly Rule[] | Refusal>;
}
