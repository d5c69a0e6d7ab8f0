// Finds the risk that a StatefulSet deletes volumes when it gets fewer replicas.

import { textAt } from "../core/json/json.ts";
import { fullName } from "../core/kube/kube.ts";
import type { RiskFact } from "../core/policy/risk.ts";
import type { Live } from "./live/live.ts";

/** Neither a Scale nor an autoscaler shows that in the dry run. */
export function lostClaimRisks({ object, ref }: Live): readonly RiskFact[] {
  if (textAt(object, "spec", "persistentVolumeClaimRetentionPolicy", "whenScaled") !== "Delete") return [];
  const message = `${ref.kind.kind} ${ref.name} deletes the volumes of the removed pods, with their data.`;
  return [{ kind: "data-loss", level: "high", says: message, object: fullName(ref) }];
}
