// What the policy knows of incidents, and what a request keeps of its answer.

import type { Asker } from "../policy/requester.ts";
import type { IncidentState, Service, Severity } from "./incident.ts";

export interface IncidentFacts {
  /** Ongoing, and no drills. Rules that restrict count these. */
  readonly open: readonly OpenIncident[];
  /** In whose channel it was requested. Only this one can permit or relax. */
  readonly here?: ChannelIncident;
}

export const noIncidents: IncidentFacts = { open: [] };

export interface OpenIncident {
  readonly id: string;
  readonly severity: Severity;
  readonly scope: Pick<Service, "cluster" | "namespace"> | null;
  readonly isPrivate: boolean;
}

export interface ChannelIncident extends OpenIncident {
  readonly state: IncidentState;
  readonly isDrill: boolean;
  readonly setBy: SetBy;
  /** As typed: the policy is asked about `extend` as about `grant`, and about a schedule step by step. */
  readonly verb: string;
}

/** Who set the severity, as they stand now. */
export type SetBy =
  | { readonly kind: "proposed" }
  | {
      readonly kind: "alert";
      readonly name: string;
      readonly isTrusted: boolean;
      readonly hasStopped?: true;
      /** Why it is not known to fire now, to follow "but". */
      readonly doubt?: string;
    }
  /** `involved`: the requester, an author or the beneficiary. `gone`: no longer a member, or an account. */
  | { readonly kind: "involved" | "gone"; readonly name: string }
  | { readonly kind: "person"; readonly name: string; readonly who: Asker };

/** Whether an incident relaxed or permitted a request. */
export interface Powers {
  readonly incident: string;
  readonly isUsed: boolean;
  /** Whole sentences of plain text. */
  readonly says: string;
  /** Member id of the person on whose word it rests. */
  readonly setBy?: string;
}
