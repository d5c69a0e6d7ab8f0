// Who else has a word when only a workload's pod template changes.
import { fullName } from "../../../core/kube/kube.ts";
import type { Draft } from "../../../core/records/plan.ts";
import { observationsOf, type Workload } from "../../../kubernetes/live/neighbours.ts";
import { ownershipFacts } from "../../../kubernetes/ownership.ts";

/** Of a change that neither replaces a pod nor stands in any manifest: a disruption budget and kubectl have no word in it. */
export function factsOfPause(live: Workload): Pick<Draft, "risks" | "observations" | "notes"> {
  const facts = templateFacts(live);
  return { ...facts, risks: facts.risks.filter(({ kind }) => kind !== "pdb-blocks" && kind !== "kubectl-owns") };
}

/** An autoscaler sets replicas, which stay as they are here: that is a note, and nothing will be overridden. */
export function templateFacts(live: Workload): Pick<Draft, "risks" | "observations" | "notes"> {
  const facts = ownershipFacts(live.object, fullName(live.ref), live.neighbours);
  const isScaled = facts.some((fact) => fact.kind === "autoscaler-owns");
  return {
    risks: facts.filter((fact) => fact.kind !== "autoscaler-owns"),
    observations: observationsOf(live.neighbours),
    notes: isScaled ? ["Its HorizontalPodAutoscaler still controls the replicas."] : [],
  };
}
