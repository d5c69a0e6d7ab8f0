// Defines the handler of one background task of an incident.

import type { Job } from "../../core/ports/stored-jobs.ts";
import type { Incident } from "../../core/records/incident.ts";
import type { CommandDeps } from "../../dispatch/handling.ts";

export type TaskHandler = (
  commandDeps: CommandDeps,
  incident: Incident,
  job: Job,
) => Promise<undefined | { readonly againAt: number }>;
