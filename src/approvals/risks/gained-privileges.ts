// Finds a workload that gains privileges, host mounts or host namespaces. Other code in a pod that has them is no gain.
// The bot's admission policy makes the same comparison in the cluster: src/kubernetes/admission/privileges.ts.

import { at, listAt, textAt } from "../../core/kube/fields.ts";
import { baselineViolations } from "../../core/kube/pod-security/baseline.ts";
import { containersOf, type PodSpec } from "../../core/kube/pod-security/pod-spec.ts";
import type { RiskFact } from "../../core/policy/risk.ts";
import type { PreviewedChange } from "../../core/records/object-change.ts";
import { nameOf, riskFact } from "./fact.ts";

export function gainedPrivilegeRisks(
  pod: PodSpec,
  change: PreviewedChange,
  oldPod: PodSpec | undefined,
): readonly RiskFact[] {
  const before = oldPod === undefined ? [] : listPrivileges(oldPod);
  if (listPrivileges(pod).every((privilege) => before.includes(privilege))) return [];

  const message = `${nameOf(change)} gains privileges or access to its node.`;
  // As a catalogued risk it only makes a decision stricter, and leaves the digests of waiting requests as they are.
  return [{ ...riskFact("privilege-gain", "medium", message, change), catalogued: true }];
}

/** Leaves out which container has each, so that a container with another name gains nothing. */
function listPrivileges(pod: PodSpec): readonly string[] {
  const containers = containersOf(pod).map(({ container }) => ({ ...container, name: "" }));
  const spec = { ...pod.spec, containers, initContainers: [], ephemeralContainers: [] };
  return [...baselineViolations({ ...pod, spec }), ...writableHostPaths(pod).map((path) => `it writes ${path}`)];
}

function writableHostPaths(pod: PodSpec): readonly string[] {
  const writable = containersOf(pod)
    .flatMap(({ container }) => listAt(container, "volumeMounts"))
    .filter((mount) => at(mount, "readOnly") !== true)
    .map((mount) => textAt(mount, "name"));
  return listAt(pod.spec, "volumes")
    .filter((volume) => writable.includes(textAt(volume, "name")))
    .map((volume) => textAt(volume, "hostPath", "path"))
    .filter((path) => path !== "");
}
