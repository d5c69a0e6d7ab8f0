// Says which refusals may end by themselves, so that approved work waits for them.

import type { Refusal } from "../../core/refusal.ts";

/** Something that the bot must ask gives no answer. */
const outageCodes: ReadonlySet<string> = new Set([
  "cluster-unreachable",
  "identity-unknown",
  "groups-too-old",
  "freezes-unknown",
]);

/** Somebody or something says "not now". */
const notNowCodes: ReadonlySet<string> = new Set(["frozen", "halted", "busy", "gate-closed"]);

/** A request that has begun waits only for these. A halt or a freeze stops it. */
export const isOutage = ({ code, cause }: Refusal): boolean => outageCodes.has(code) || cause === "webhook-unreachable";

export const isTransient = (refusal: Refusal): boolean => isOutage(refusal) || notNowCodes.has(refusal.code);
