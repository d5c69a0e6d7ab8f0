// The incident facts that the policy sees, and the record of whether an incident relaxed a request.

import type { PolicyRequester } from "../policy/requester.ts";
import type { IncidentState, Service, Severity } from "./incident-status.ts";

export interface IncidentFacts {
  /** The ongoing incidents, without drills. Restricting rules count these. */
  readonly open: readonly OpenIncident[];
  /** The incident in whose channel the request was made. Only this one can permit or relax. */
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
  readonly setBy: SeveritySetter;
  /** The verb as typed. The policy is asked about `extend` as `grant`, and about a schedule step by step. */
  readonly verb: string;
}

/** Who set the severity, with their current status. */
export type SeveritySetter =
  | { readonly kind: "proposed" }
  | {
      readonly kind: "alert";
      readonly name: string;
      readonly isTrusted: boolean;
      readonly hasStopped?: true;
      /** Why the alert is not known to be firing. The text follows "but". */
      readonly doubt?: string;
    }
  /** `involved`: the requester, an author or the beneficiary. `gone`: no longer a member, or an account. */
  | { readonly kind: "involved" | "gone"; readonly name: string }
  | { readonly kind: "person"; readonly name: string; readonly who: PolicyRequester };

/** Whether an incident relaxed or permitted a request. */
export interface IncidentPowers {
  readonly incident: string;
  readonly isUsed: boolean;
  /** Whole sentences of plain text. */
  readonly says: string;
  /** The member id of the person who set the severity that this rests on. */
  readonly setBy?: string;
}
