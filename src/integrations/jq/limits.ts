// The limits of one run of jq, and the refusal for exceeding one.
import { type Refusal, refuse } from "../../core/refusal.ts";

export const jqLimits = { ms: 10_000, memoryMiB: 128, outputMiB: 16, outputLines: 500_000, calls: 4 } as const;

export const refuseLimit = (what: string): Refusal =>
  refuse("too-long", `The filter ${what}.`, "Narrow the command, or use a simpler filter.");
