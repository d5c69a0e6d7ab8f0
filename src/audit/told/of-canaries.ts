// Sentences for the audit events of a running canary.

import { saidIn } from "./say.ts";
import type { Telling } from "./telling.ts";

const told = (stands: string): Telling => ({
  did: ({ details }) => [`the canary ${stands}: ${saidIn(details)}`],
  not: "a canary did not move",
});

export const canaryTellings = {
  "canary.step": told("moves on"),
  "canary.stopped": told("ends early"),
  "canary.passed": told("is over"),
} as const;
