// Finds the object that holds a workload's pod template, and changes images in a Rollout's own.

import { jsonPatch, patchOf } from "../../../changes/drafts/change.ts";
import { listAt, textAt } from "../../../core/json/json.ts";
import { typedName } from "../../../core/kube/kube.ts";
import type { ObjectChange } from "../../../core/records/object-change.ts";
import type { Draft } from "../../../core/records/plan.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import type { Live } from "../../../kubernetes/live/live.ts";
import { isDeployment, type WorkloadWithRollouts } from "../../../kubernetes/live/workload-ref.ts";
import { templateFacts } from "../../cluster/workloads/template-facts.ts";

/** The workload itself, or the Deployment in a Rollout's `workloadRef`. */
export function holderOf(live: WorkloadWithRollouts): Live | Refusal {
  const { referred = live } = live;
  if (referred === live || isRefusal(referred) || isDeployment(referred.ref)) return referred;
  return refuse(
    "wrong-kind",
    `${typedName(live.ref)} takes its template from ${typedName(referred.ref)}, which is not a Deployment.`,
    "Change it there: `/ops apply`",
  );
}

/** An owner reverts the object that is written. An autoscaler is about the one that runs the pods. */
export function holderFacts(live: WorkloadWithRollouts, holder: Live): Pick<Draft, "risks" | "observations" | "notes"> {
  return { ...templateFacts(live), risks: templateFacts({ ...holder, neighbours: live.neighbours }).risks };
}

export interface Container {
  readonly list: "containers" | "initContainers";
  readonly name: string;
  readonly image: string;
}

/** Custom kinds take no strategic merge patch, and a plain one would replace the whole list of containers. */
export function imagePatchOf(rollout: Live, changed: readonly Container[]): ObjectChange {
  const body = changed.flatMap(({ list, name, image }) => {
    const containers = listAt(rollout.object, "spec", "template", "spec", list);
    const path = `/spec/template/spec/${list}/${containers.findIndex((one) => textAt(one, "name") === name)}`;
    return [
      { op: "test", path: `${path}/name`, value: name },
      { op: "add", path: `${path}/image`, value: image },
    ];
  });
  const change = patchOf(rollout, {});
  return { ...change, call: { ...change.call, contentType: jsonPatch, body, guard: "json-patch-test" } };
}
