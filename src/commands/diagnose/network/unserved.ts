// Finds Services that nothing is behind, and guesses the workload that a selector was meant for.
import { mapAt, textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import { nearest } from "../../../core/text/nearest.ts";
import { endpointsOf, podsBehind, workloadsBehind, workloadsIn } from "../backends.ts";
import { nameOf } from "../named.ts";
import { revisionOf } from "../release.ts";
import { momentAt } from "../times.ts";
import { selects, templateLabels, type World } from "../world.ts";

/** No endpoints, and no workload that has its labels or nearly so. */
export function isUnserved(world: World, service: KubeObject): boolean {
  const { namespace } = nameOf(service);
  const endpoints = endpointsOf(world, service);
  if (textAt(service, "spec", "type") === "ExternalName") return false;
  if (Object.keys(mapAt(service, "spec", "selector")).length === 0)
    return world.isListed("EndpointSlice", namespace) && (endpoints ?? []).length === 0;
  return (
    endpoints?.length === 0 &&
    world.isListed("Deployment", namespace) &&
    podsBehind(world, service).length + workloadsBehind(world, service).length === 0 &&
    meantBy(world, service, workloadsIn(world, service)) === undefined
  );
}

/**
 * Guesses the workload that a service is meant for: an earlier release matched, the name is the same, or other labels
 * match.
 */
export function meantBy(world: World, service: KubeObject, workloads: readonly KubeObject[]) {
  const found = workloads.map((workload) => {
    const sets = world.all("ReplicaSet").filter((set) => world.controller(set) === workload);
    const older = sets
      .filter((set) => selects(service, templateLabels(set)))
      .toSorted((a, b) => revisionOf(b) - revisionOf(a))[0];
    const newest = sets.toSorted((a, b) => revisionOf(b) - revisionOf(a))[0];
    const labels = templateLabels(workload);
    const equal = Object.entries(mapAt(service, "spec", "selector")).filter(
      ([key, value]) => labels[key] === value,
    ).length;
    const isNamed = nameOf(workload).name === nameOf(service).name;
    // A label that is misspelt, or under another key.
    const values = Object.values(labels).map(String);
    const isNear = Object.values(mapAt(service, "spec", "selector")).some((value) =>
      values.some((one) => one === value || (one.length > 3 && nearest(String(value), [one]).length > 0)),
    );
    return {
      workload,
      before: older === undefined ? null : revisionOf(older),
      since: older === undefined ? null : momentAt(newest, "metadata", "creationTimestamp"),
      likeness: (older === undefined ? 0 : 100) + (isNamed ? 50 : 0) + equal + Number(isNear),
    };
  });
  return found.filter(({ likeness }) => likeness > 0).toSorted((a, b) => b.likeness - a.likeness)[0];
}
