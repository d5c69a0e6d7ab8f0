// Says which refusals may end by themselves, so that approved work waits for them.

import type { Refusal } from "../../core/refusal.ts";

const transientCodes: ReadonlySet<string> = new Set([
  "cluster-unreachable",
  "identity-unknown",
  "groups-too-old",
  "frozen",
  "freezes-unknown",
  "halted",
  "busy",
  "gate-closed",
]);

export const isTransient = ({ code }: Refusal): boolean => transientCodes.has(code);
