// Pairs a follow-up with its incident, for lists.

import type { FollowUp } from "./follow-up.ts";
import type { Incident } from "./incident.ts";

export interface IncidentFollowUp {
  readonly incident: Incident;
  readonly followUp: FollowUp;
}
