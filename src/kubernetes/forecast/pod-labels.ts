// Finds what workloads do about a pod whose labels change: they replace it, or adopt it.

import type { V1DaemonSet } from "@kubernetes/client-node";
import { at, type Kube } from "../../core/kube/fields.ts";
import { labelsOf, resourceName } from "../../core/kube/kube.ts";
import { selectorMatches } from "../selectors/matches.ts";
import { differs, type Finding, unknown, unlisted, type Write } from "./finding.ts";
import { findKeeper } from "./pods.ts";
import { asKnown, capitalize, type Surroundings } from "./surroundings.ts";

/** A StatefulSet adopts only pods with its own names. */
const adopters = ["daemonsets.apps", "replicasets.apps"];

export async function checkPodLabels(around: Surroundings, write: Write): Promise<readonly Finding[]> {
  const { object, before, after, cause } = write;
  if (resourceName(object) !== "pods" || before === null || after === null) return [];
  if (!differs(write, "metadata", "labels")) return [];

  const isOfOtherRevision = differs(write, "metadata", "labels", "controller-revision-hash");
  const keepers = isOfOtherRevision ? (await findKeeper(around, asKnown(write))).items : [];
  const replaced = keepers
    .filter(({ kind }) => ["StatefulSet", "DaemonSet"].includes(kind.kind))
    .map(({ live }): Finding => ({ kind: "replaced", cause, workload: live.ref }));

  const { items, gaps } = await around.now(object, adopters);
  const adopting = items.filter(({ live }) => {
    const workload: Kube<V1DaemonSet> = live.object;
    const selector = at(workload, "spec", "selector");
    return selectorMatches(selector, labelsOf(after)) && !selectorMatches(selector, labelsOf(before));
  });
  const findings = [...replaced, ...unlisted(write, gaps)];
  if (adopting.length === 0) return findings;

  const says = `${capitalize(around.titles(adopting))} may adopt Pod ${object.name}, and then deletes it or another pod.`;
  return [...findings, unknown(write, says)];
}
