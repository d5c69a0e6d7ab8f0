// Sentences for the audit events of an Argo CD sync that the bot stops.

import { saidIn } from "./say.ts";
import type { Telling } from "./telling.ts";

const told = (status: string): Telling => ({
  did: ({ details }) => [`the termination of the sync ${status}: ${saidIn(details)}`],
  not: "a sync is not stopped yet",
});

export const terminationTellings = {
  "termination.intended": told("begins"),
  "termination.delayed": told("is delayed"),
  "termination.ended": told("is over"),
} as const;
