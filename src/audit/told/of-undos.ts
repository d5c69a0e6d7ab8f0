// Sentences for the audit events of undoing a temporary change.

import { saidIn } from "./say.ts";
import type { Telling } from "./telling.ts";

const told = (stands: string): Telling => ({
  did: ({ details }) => [`the undo${details.isDrill === true ? " of the drill" : ""} ${stands}: ${saidIn(details)}`],
  not: "a timed change is not undone yet",
});

export const undoTellings = {
  "undo.intended": told("begins"),
  "undo.delayed": told("is delayed"),
  "undo.ended": told("is over"),
} as const;
