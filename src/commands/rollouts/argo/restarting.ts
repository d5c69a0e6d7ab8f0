// Adapts the plan of `restart` to an Argo Rollout.
// A changed template would start a release; `restartAt` only evicts the older pods.

import { numberAt } from "../../../core/json/json.ts";
import { fullName } from "../../../core/kube/kube.ts";
import type { RiskFact } from "../../../core/policy/risk.ts";
import type { Draft } from "../../../core/records/plan.ts";
import { rolloutGoal } from "../../../kubernetes/judges/argo-rollout.ts";
import type { Live } from "../../../kubernetes/live/live.ts";

const hasOnePod = ({ object }: Live): boolean => numberAt(object, 1, "spec", "replicas") === 1;

export const rolloutRestartRisk = (live: Live): RiskFact => ({
  kind: "all-pods-restart",
  level: hasOnePod(live) ? "medium" : "low",
  says: `Every pod of Rollout ${live.ref.name} is replaced.`,
  object: fullName(live.ref),
});

export function restartRollout(live: Live, baseDraft: Draft, restartAt: string): Draft {
  return {
    ...baseDraft,
    goals: [rolloutGoal(live, { after: "restart", hash: "", restartAt })],
    risks: [rolloutRestartRisk(live), ...baseDraft.risks],
    notes: [
      "Argo Rollouts evicts the pods that are older than this request. It starts no release.",
      ...(hasOnePod(live) ? ["Its only pod stops before the new one starts."] : []),
      ...baseDraft.notes,
    ],
  };
}
