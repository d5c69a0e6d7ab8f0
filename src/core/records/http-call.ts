// Recognizes the call of an HTTP endpoint among a plan's changes.

import type { Change } from "./plan.ts";

/** The one effect that can't be read back. Its `readState` always returns `undone`, so the recorded answer is its result. */
export const httpCall = "call";

export const isHttpCall = (change: Change): boolean => change.kind === "effect" && change.effect === httpCall;

/** The last sentence of the result of such a call. */
export const notReadBackNote = "What it changed was not read back.";
