// Finds the risks of an autoscaler's new bounds for its workload.

import { numberAt } from "../../core/json/json.ts";
import { fullName } from "../../core/kube/kube.ts";
import type { RiskFact } from "../../core/policy/risk.ts";
import type { Live } from "../live/live.ts";
import { lostClaimRisks } from "../lost-claims.ts";
import type { Bounds } from "./bounds.ts";

interface Scaled {
  readonly workload: Live;
  readonly replicas?: number;
}

/** The kinds follow from the bounds alone. The replicas change by themselves, and must not void an approval. */
export function boundRisks(scaled: Scaled, olds: readonly Bounds[], next: Bounds): readonly RiskFact[] {
  if (olds.every(({ min, max }) => next.min >= min && next.max >= max)) return [];

  const { workload, replicas = numberAt(workload.object, 0, "spec", "replicas") } = scaled;
  const { name } = workload.ref;
  const object = fullName(workload.ref);
  const fewer: RiskFact =
    replicas > next.max
      ? { kind: "scale-down", level: "medium", says: `${name} goes from ${replicas} to ${next.max}.`, object }
      : { kind: "scale-down", level: "low", says: `${name} may run fewer replicas than before.`, object };
  const none: RiskFact = { kind: "scale-to-zero", level: "high", says: `${name} goes to 0 while it is idle.`, object };
  const reachesZero = next.min === 0 && olds.some(({ min }) => min > 0);
  return [...(reachesZero ? [none] : []), fewer, ...lostClaimRisks(workload)];
}
