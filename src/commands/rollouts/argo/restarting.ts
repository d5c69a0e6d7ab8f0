// Adapts the plan of `restart` to an Argo Rollout.
// A changed template would start a release; `restartAt` only evicts the older pods.

import { guardedMergePatch } from "../../../changes/drafts/change.ts";
import { numberAt, textAt } from "../../../core/json/json.ts";
import { fullName } from "../../../core/kube/kube.ts";
import type { Draft } from "../../../core/records/plan.ts";
import { rolloutGoal } from "../../../kubernetes/judges/argo-rollout.ts";
import type { Live } from "../../../kubernetes/live/live.ts";

export const restartAtValue = ({ object }: Live): string => textAt(object, "spec", "restartAt");

export function restartRollout(live: Live, baseDraft: Draft, restartAt: string): Draft {
  const message = `Every pod of Rollout ${live.ref.name} is replaced.`;
  const hasOnePod = numberAt(live.object, 1, "spec", "replicas") === 1;
  return {
    ...baseDraft,
    changes: [guardedMergePatch(live, { spec: { restartAt } }, [])],
    goals: [rolloutGoal(live, { after: "restart", hash: "", restartAt })],
    risks: [
      { kind: "all-pods-restart", level: hasOnePod ? "medium" : "low", says: message, object: fullName(live.ref) },
      ...baseDraft.risks,
    ],
    notes: [
      "Argo Rollouts evicts the pods that are older than this request. It starts no release.",
      ...(hasOnePod ? ["Its only pod stops before the new one starts."] : []),
      ...baseDraft.notes,
    ],
  };
}
