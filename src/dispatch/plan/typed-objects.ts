// Reads the objects that a command names and its plan does not change. The policy is asked about them too.

import { fullName, labelsOf, type ObjectRef } from "../../core/kube/kube.ts";
import type { Clusters } from "../../core/ports/clusters.ts";
import { changedObjects, type Plan, type TypedObject } from "../../core/records/plan.ts";
import { isRefusal } from "../../core/refusal.ts";
import type { AnyAction } from "../../core/verbs/action.ts";
import { imagesIn } from "../../kubernetes/images-in.ts";
import { readLive } from "../../kubernetes/live/live.ts";

export async function typedObjectsOf(
  clusters: Clusters,
  { action, args }: { readonly action: AnyAction; readonly args: unknown },
  { changes, goals }: Pick<Plan, "changes" | "goals">,
): Promise<Pick<Plan, "typedObjects">> {
  const changed = changedObjects(changes).map(fullName);
  const values = args as Readonly<Record<string, ObjectRef | undefined>>;
  const unchanged = Object.entries(action.params)
    .flatMap(([key, { target }]) => (target?.scope === "object" ? (values[key] ?? []) : []))
    // A Rollout whose pods change through the Deployment in its workloadRef.
    .concat(goals.flatMap((goal) => (goal.kind === "status" && goal.expected.after === "template" ? goal.object : [])))
    .filter((object) => !changed.includes(fullName(object)));
  if (unchanged.length === 0) return {};
  return { typedObjects: await Promise.all(unchanged.map((object) => read(clusters, object))) };
}

async function read(clusters: Clusters, object: ObjectRef): Promise<TypedObject> {
  const live = await readLive(clusters, object);
  if (isRefusal(live)) return { object, labels: null, images: [] };
  return { object, labels: labelsOf(live.object), images: imagesIn(live.object) };
}
