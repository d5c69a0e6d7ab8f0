// Reads the objects that a command names and its plan does not change. The policy is asked about them too.

import { at, textAt } from "../../core/json/json.ts";
import { fullName, labelsOf, type ObjectRef } from "../../core/kube/kube.ts";
import type { Clusters } from "../../core/ports/clusters.ts";
import { allObjectChanges, changedObjects, type Plan, type TypedObject } from "../../core/records/plan.ts";
import { isRefusal } from "../../core/refusal.ts";
import type { AnyAction } from "../../core/verbs/action.ts";
import { findImages } from "../../kubernetes/find-images.ts";
import { readLive } from "../../kubernetes/live/live.ts";
import { isRollout } from "../../kubernetes/live/rollouts.ts";

const deployments = {
  group: "apps",
  version: "v1",
  kind: "Deployment",
  resource: "deployments",
  singular: "deployment",
  shortNames: [],
};

export async function readTypedObjects(
  clusters: Clusters,
  { action, args }: { readonly action: AnyAction; readonly args: unknown },
  { changes, goals }: Pick<Plan, "changes" | "goals">,
): Promise<Pick<Plan, "typedObjects">> {
  const changed = changedObjects(changes).map(fullName);
  const values = args as Readonly<Record<string, ObjectRef | undefined>>;
  const unchanged = Object.entries(action.params)
    .flatMap(([key, { target }]) => (target?.scope === "object" ? (values[key] ?? []) : []))
    // Also add a Rollout whose pods change through the Deployment in its workloadRef.
    .concat(goals.flatMap((goal) => (goal.kind === "status" && goal.expected.after === "template" ? goal.object : [])))
    .filter((object) => !changed.includes(fullName(object)));
  const typed = new Map(unchanged.map((object) => [fullName(object), object]));
  const found = await Promise.all([...typed.values()].map((object) => read(clusters, object)));
  const typedObjects = [...found, ...(await referredDeployments(clusters, changes, changed))];
  return typedObjects.length === 0 ? {} : { typedObjects };
}

/** A rule about a Deployment's name or labels also applies to the Rollout that has taken over its pods. */
async function referredDeployments(
  clusters: Clusters,
  changes: Plan["changes"],
  changed: readonly string[],
): Promise<readonly TypedObject[]> {
  const all = allObjectChanges(changes);
  const found = all.map(async ({ object: rollout, before, after }): Promise<readonly TypedObject[]> => {
    const workloadRef = at(before ?? after, "spec", "workloadRef");
    if (!isRollout(rollout) || textAt(workloadRef, "kind") !== "Deployment") return [];
    const kind = { ...rollout.kind, ...deployments };
    const object = { ...rollout, kind, name: textAt(workloadRef, "name"), uid: "" };
    if (changed.includes(fullName(object))) return [];
    return [{ ...(await read(clusters, object)), runBy: fullName(rollout) }];
  });
  return (await Promise.all(found)).flat();
}

async function read(clusters: Clusters, object: ObjectRef): Promise<TypedObject> {
  const live = await readLive(clusters, object);
  if (isRefusal(live)) return { object, labels: null, images: [] };
  return { object, labels: labelsOf(live.object), images: findImages(live.object) };
}
