// The port through which verbs use one Alertmanager.
import type { ClusterView } from "../../core/config/cluster-scope.ts";
import type { SendOutcome } from "../../core/ports/effects.ts";
import type { Refusal } from "../../core/refusal.ts";
import type { JsonRequest } from "../https/json.ts";
import type { Matcher } from "./matchers.ts";
import type { Silence } from "./silence-data.ts";

export interface Alert {
  /** A hash of its labels. */
  readonly fingerprint: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
  readonly since: number;
  readonly generatorUrl?: string;
  /** Silenced and inhibited alerts notify nobody. */
  readonly state: "active" | "silenced" | "inhibited";
}

export interface Alertmanager {
  /** The cluster that the command is about. `alerts` and `silences` give those of all clusters. */
  readonly view: ClusterView;
  /** Returns the firing alerts that match all matchers. */
  alerts(matchers: readonly Matcher[]): Promise<readonly Alert[] | Refusal>;
  /** Returns the active and pending silences. Alertmanager keeps expired ones for some days. */
  silences(which?: { readonly withExpired: boolean }): Promise<readonly Silence[] | Refusal>;
  /** When its process started, in ms. */
  startedAt(): Promise<number | Refusal>;
  /** Sends a call that changes something. */
  send(request: JsonRequest, deadlineMs: number): Promise<SendOutcome>;
  readonly longestSilenceMs: number;
}
