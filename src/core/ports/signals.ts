// The port that reads alerts and symptoms for a cluster, namespace or workload from an outside system.
// They help to diagnose what is wrong there.

import type { ClusterScope } from "../config/covered-clusters.ts";
import type { Picture } from "../messages/picture.ts";
import type { FiredAlert, SentAlert } from "../records/alert.ts";
import type { Refusal } from "../refusal.ts";
import type { Trends } from "./trends.ts";

export interface SignalPlace {
  readonly cluster: string;
  /** null: the whole cluster. */
  readonly namespace: string | null;
  readonly workload: string | null;
  /** A pattern for whole pod names, from src/kubernetes/pod-names.ts. null matches all pods. */
  readonly pods: string | null;
  readonly fromMs: number;
  readonly untilMs: number;
  /** IANA zone of the reader. */
  readonly zone: string;
}

export interface Signal {
  /** One sentence without a full stop: “Alert HighErrorRate fires”. */
  readonly message: string;
  readonly since: number | null;
  /** The object that the signal names, or null for the whole scope. */
  readonly on: { readonly kind: string; readonly namespace: string; readonly name: string } | null;
  /** `alert`: an alert fires. `symptom`: something that users notice. `throttling`: a container waits at its CPU limit. */
  readonly kind: "alert" | "symptom" | "throttling";
  /** For a symptom: requests are slow. */
  readonly isSlow?: true;
  /** The throttled container. */
  readonly container?: string;
  readonly isSilenced?: true;
  readonly alert?: FiredAlert;
  /** For an alert that can be silenced: its matchers, in the syntax of `silence`. */
  readonly matchers?: string;
  /** A chart of it over time. */
  readonly picture?: Picture;
}

/** An alert as its server lists it. */
export interface ListedAlert extends Pick<SentAlert, "key" | "alert"> {
  /** Silenced and inhibited alerts notify nobody. */
  readonly state: "active" | "silenced" | "inhibited";
  /** The labels with its name, cluster and object. null if one of them can't be put into a command. */
  readonly namedBy: Readonly<Record<string, string>> | null;
}

/** A system that sends alerts to the webhook, and can be asked about them. */
export interface AlertSource {
  /**
   * Lists the firing alerts, or those of this name, including silenced and inhibited ones. `senders` determine their
   * clusters, as at the webhook.
   */
  firing(senders: readonly ClusterScope[], name?: string): Promise<readonly SentAlert[] | Refusal>;
  /** Lists the firing alerts. This server's own settings determine their clusters. */
  list(): Promise<readonly ListedAlert[] | Refusal>;
  /** When the server's process started, in ms. It loses its alerts in a restart. */
  startedAt(): Promise<number | Refusal>;
}

export interface Signals {
  readonly source?: AlertSource;
  /** Reads the use of volumes and quotas in this cluster. */
  readonly trends?: (cluster: string) => Trends | undefined;
  about(place: SignalPlace): Promise<readonly Signal[] | Refusal>;
}

/** A signal from an outside system, with that system's name. */
export interface SignalResult extends Signal {
  readonly source: string;
}
