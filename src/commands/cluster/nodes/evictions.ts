// Builds the pod evictions of a drain plan, with the risks that approvers must know.
import { hiddenName } from "../../../changes/hidden-change.ts";
import { at, listAt, mapAt, textAt } from "../../../core/json/json.ts";
import { type KubeObject, type ObjectRef, pathOf } from "../../../core/kube/kube.ts";
import type { RiskFact } from "../../../core/policy/risk.ts";
import type { ObjectChange } from "../../../core/records/object-change.ts";
import { type Refusal, refuse } from "../../../core/refusal.ts";
import { counted } from "../../../core/text/plural.ts";
import { type Drained, isFinished } from "../../../kubernetes/drain.ts";
import { selectorMatches } from "../../../kubernetes/selectors/matches.ts";
import type { EndedWork } from "./ended-work.ts";
import { podRef } from "./pod-names.ts";
import { namespacedName } from "./pods-on-node.ts";

export interface PodToEvict {
  readonly pod: KubeObject;
  readonly outcome: Drained;
  /** The policy keeps it from the requester. Its volumes and its budgets are not named either. */
  readonly isHidden: boolean;
}

/**
 * Evicts only the pod with this uid. The approved state shows what is lost: the pod's owners (none if nothing recreates
 * it) and its emptyDir volumes.
 */
export function planEviction(
  { pod, outcome, isHidden }: PodToEvict,
  where: Pick<ObjectRef, "cluster" | "kind">,
  gracePeriodSeconds?: number,
): ObjectChange {
  const { name = "", namespace = "", labels = {}, ownerReferences = [] } = mapAt(pod, "metadata");
  const object = podRef(pod, where);
  const volumes = outcome.loses.map((volume) => ({ name: volume, emptyDir: {} }));
  return {
    kind: "object",
    object,
    operation: "delete",
    ...(isHidden && { isHidden }),
    call: {
      method: "POST",
      path: pathOf(object, "eviction"),
      query: {},
      contentType: "application/json",
      body: {
        apiVersion: "policy/v1",
        kind: "Eviction",
        metadata: { name, namespace },
        ...(gracePeriodSeconds !== undefined && { deleteOptions: { gracePeriodSeconds } }),
      },
      guard: "eviction-preconditions",
    },
    before: {
      apiVersion: "v1",
      kind: "Pod",
      metadata: { name, namespace, labels, ...(outcome.isUnmanaged ? {} : { ownerReferences }) },
      spec: { nodeName: textAt(pod, "spec", "nodeName"), ...(volumes.length === 0 ? {} : { volumes }) },
    },
  };
}

/** The kinds of risk follow from the changes alone, so that an approval holds whatever runs on the node later. */
export function evictionRisks(evictions: readonly ObjectChange[], node: string, ended: EndedWork): readonly RiskFact[] {
  if (evictions.length === 0) return [];
  const count = counted(evictions.length, "pod is", "pods are");
  const risks = evictions.flatMap(({ before, isHidden }): readonly RiskFact[] => {
    const name = `Pod ${isHidden ? hiddenName : namespacedName(before ?? {})}`;
    const lostVolumes = listAt(before ?? {}, "spec", "volumes").map((volume) => textAt(volume, "name"));
    const lost = isHidden ? "" : `: ${lostVolumes.join(", ")}`;
    const isUnmanaged = at(before ?? {}, "metadata", "ownerReferences") === undefined;
    return [
      ...(lostVolumes.length === 0 ? [] : [highRisk("data-loss", `${name} loses its emptyDir data${lost}.`)]),
      ...(isUnmanaged ? [highRisk("deletion", `${name} has no controller, so nothing creates it again.`)] : []),
    ];
  });
  const replaced = evictions.filter(
    ({ before }) =>
      at(before, "metadata", "ownerReferences") !== undefined && !ended.notReplaced.has(namespacedName(before ?? {})),
  ).length;
  const share = replaced === evictions.length ? "" : ` for ${replaced} of them`;
  const message = `${count} evicted.${replaced === 0 ? "" : ` Controllers create new ones on other nodes${share}.`}`;
  return [
    ...ended.messages.map((text) => highRisk("deletion", text)),
    ...risks,
    { kind: "deletion", level: "medium", says: message, object: node },
  ];
}

const highRisk = (kind: RiskFact["kind"], message: string): RiskFact => ({
  kind,
  level: "high",
  says: message,
  object: "",
});

/** Returns a risk for each budget that currently allows no disruption, and names the pods that it blocks. */
export function blockedRisks(toEvict: readonly PodToEvict[], budgets: readonly KubeObject[]): readonly RiskFact[] {
  return budgets
    .filter((budget) => at(budget, "status", "disruptionsAllowed") === 0)
    .flatMap((budget) => {
      const covered = toEvict.filter(({ pod }) => budgetCovers(budget, pod));
      if (covered.length === 0) return [];

      const name = covered.every(({ isHidden }) => isHidden) ? hiddenName : namespacedName(budget);
      const pods = covered.map(({ pod, isHidden }) => (isHidden ? hiddenName : textAt(pod, "metadata", "name")));
      const message = `PodDisruptionBudget ${name} allows no disruption now. It blocks ${pods.join(", ")}.`;
      return [{ kind: "pdb-blocks", level: "medium", says: message, object: name } as const];
    });
}

/** Pods that a budget may hold back come last, so that the others do not wait for them. */
export function sortGuardedLast(toEvict: readonly PodToEvict[], budgets: readonly KubeObject[]): readonly PodToEvict[] {
  const isGuarded = ({ pod }: PodToEvict): boolean => budgets.some((budget) => budgetCovers(budget, pod));
  return [...toEvict.filter((entry) => !isGuarded(entry)), ...toEvict.filter(isGuarded)];
}

/** Refuses if several budgets cover one pod, because the API server never evicts such a pod. */
export function checkOverlappingBudgets(
  toEvict: readonly PodToEvict[],
  budgets: readonly KubeObject[],
): Refusal | null {
  for (const { pod, isHidden } of toEvict) {
    const covering = budgets.filter((budget) => budgetCovers(budget, pod));
    if (covering.length < 2) continue;
    const names = covering.map((budget) => textAt(budget, "metadata", "name")).join(" and ");
    const count = covering.length === 2 ? "two" : covering.length;
    return refuse(
      "cluster-rejects",
      isHidden
        ? `A pod that the requester may not read can't be evicted: it has ${count} PodDisruptionBudgets.`
        : `Pod ${namespacedName(pod)} can't be evicted: it has ${count} PodDisruptionBudgets, ${names}.`,
      covering.length === 2
        ? "Delete one of them first, or change its selector."
        : "Delete all but one first, or change their selectors.",
    );
  }
  return null;
}

/** Evicting a finished or pending pod disrupts nothing (kubernetes pkg/registry/core/pod/storage/eviction.go, canIgnorePDB). */
function budgetCovers(budget: KubeObject, pod: KubeObject): boolean {
  return (
    !isFinished(pod) &&
    textAt(pod, "status", "phase") !== "Pending" &&
    textAt(budget, "metadata", "namespace") === textAt(pod, "metadata", "namespace") &&
    selectorMatches(at(budget, "spec", "selector"), mapAt(pod, "metadata", "labels"))
  );
}
