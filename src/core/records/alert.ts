// Types for an alert as it is delivered and stored.
import type { UnknownCluster } from "../config/cluster-scope.ts";

export interface AlertObject {
  /** A kind of Kubernetes, or one that `isClusterObject` excludes. */
  readonly kind: string;
  readonly name: string;
}

export interface FiredAlert {
  readonly name: string;
  readonly summary: string;
  /** Set only if it adds something to the summary. */
  readonly description?: string;
  /** The `severity` label, in lower case. */
  readonly severity: string;
  readonly since: number;
  /** A configured cluster; null where that is unknown. */
  readonly cluster: string | null;
  /** Why the alert's cluster is unknown. */
  readonly unknownCluster?: UnknownCluster;
  readonly namespace: string | null;
  readonly workload: string | null;
  /** Missing where an older version stored the alert. */
  readonly object?: AlertObject | null;
  /** The `namespace` label, if it only names the exporter's namespace. */
  readonly exporterNamespace?: string;
  readonly runbook: string | null;
  readonly dashboard: string | null;
  /** Grafana's link to the panel of the rule. */
  readonly panel?: string;
  /** The rule's expression. */
  readonly query: string | null;
}

/** An alert as the webhook delivers it. */
export interface SentAlert {
  /** Fingerprint and start time. */
  readonly key: string;
  readonly isFiring: boolean;
  readonly alert: FiredAlert;
  /** Somebody pressed “Test” on a contact point in Grafana. */
  readonly isTest?: true;
  /** A hash of the delivery's group key, and whether Alertmanager left alerts of the group out. */
  readonly group?: { readonly key: string; readonly isTruncated: boolean };
}

export const fingerprintOf = ({ key }: Pick<SentAlert, "key">): string => key.split("@")[0] ?? "";
export const startTimeOf = ({ key }: Pick<SentAlert, "key">): number => Number(key.split("@")[1]);
