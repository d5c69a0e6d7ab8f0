// Defines the handler of one background task of an incident.

import type { Job } from "../../core/ports/stored-jobs.ts";
import type { Incident } from "../../core/records/incident.ts";
import type { Handling } from "../../dispatch/handling.ts";

export type TaskHandler = (
  handling: Handling,
  incident: Incident,
  job: Job,
) => Promise<undefined | { readonly againAt: number }>;
