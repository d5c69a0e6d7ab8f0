// Finds the object that holds a workload's pod template, and the ownership risks of a change there.

import { typedName } from "../../../core/kube/kube.ts";
import type { Draft } from "../../../core/records/plan.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import type { Live } from "../../../kubernetes/live/live.ts";
import type { WorkloadWithRollouts } from "../../../kubernetes/live/with-rollouts.ts";
import { isDeployment } from "../../../kubernetes/live/workload-ref.ts";
import { templateFacts } from "../../cluster/workloads/template-facts.ts";

/** The workload itself, or the Deployment in a Rollout's `workloadRef`. */
export function findTemplateHolder(live: WorkloadWithRollouts): Live | Refusal {
  const { referred = live } = live;
  if (referred === live || isRefusal(referred) || isDeployment(referred.ref)) return referred;
  return refuse(
    "wrong-kind",
    `${typedName(live.ref)} takes its template from ${typedName(referred.ref)}, which is not a Deployment.`,
    "Change it there: `/ops apply`",
  );
}

/** Takes the ownership risks from the object that is written, and the other facts from the object that runs the pods. */
export function holderFacts(live: WorkloadWithRollouts, holder: Live): Pick<Draft, "risks" | "observations" | "notes"> {
  return { ...templateFacts(live), risks: templateFacts({ ...holder, neighbours: live.neighbours }).risks };
}
