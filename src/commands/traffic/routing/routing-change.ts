// Builds the patch that `switch` and `canary` share, which the policy also decides as `apply`.

import { mergePatch, patchChange } from "../../../changes/drafts/change.ts";
import { at, type Json, listAt, mapAt, textAt } from "../../../core/json/json.ts";
import { fullName, typedName } from "../../../core/kube/kube.ts";
import type { Draft } from "../../../core/records/plan.ts";
import { type Refusal, refuse } from "../../../core/refusal.ts";
import type { Live } from "../../../kubernetes/live/live.ts";
import { ownershipFacts } from "../../../kubernetes/ownership.ts";

export function routingChange(live: Live, body: Json): Pick<Draft, "changes" | "risks" | "alsoDecidedAs"> {
  const { object, ref } = live;
  const change = patchChange(live, mapAt(body));
  return {
    changes: [{ ...change, call: { ...change.call, contentType: mergePatch } }],
    risks: ownershipFacts(object, fullName(ref), { autoscalers: [], disruptionBudgets: [] }),
    alsoDecidedAs: { verb: "apply", args: { cluster: ref.cluster, namespace: ref.namespace ?? "" } },
  };
}

/** Refuses an object that a controller owns: Flagger and Argo Rollouts set selectors and weights themselves. */
export function checkNotControlled({ object, ref }: Live): Refusal | null {
  const owner = listAt(object, "metadata", "ownerReferences").find((reference) => at(reference, "controller") === true);
  const isArgo = at(object, "spec", "selector", "rollouts-pod-template-hash") !== undefined;
  if (owner === undefined && !isArgo) return null;
  const controller = owner === undefined ? "Argo Rollouts" : `${textAt(owner, "kind")} ${textAt(owner, "name")}`;
  return refuse(
    "bad-argument",
    `${controller} controls ${fullName(ref)} and would revert the change.`,
    `Change it there. Details: \`/ops describe ${typedName(ref)}\``,
  );
}
