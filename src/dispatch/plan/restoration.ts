// Adds to a rollback's plan what will not go back, by comparing its outcome with the revision that it promises.

import { mapConcurrently } from "../../core/async/map-concurrently.ts";
import { type Json, type JsonObject, listAt, mapAt, textAt } from "../../core/json/json.ts";
import { fullName } from "../../core/kube/kube.ts";
import type { Clusters } from "../../core/ports/clusters.ts";
import { findCommit } from "../../core/records/git.ts";
import { releaseIn } from "../../core/records/helm.ts";
import type { PreviewedChange } from "../../core/records/object-change.ts";
import { objectChanges, type Plan } from "../../core/records/plan.ts";
import type { Restores } from "../../core/records/restored.ts";
import { isRefusal } from "../../core/refusal.ts";
import type { FieldDifference } from "../../kubernetes/diff.ts";
import { argoManager } from "../../kubernetes/gitops/reverts.ts";
import { templateImages } from "../../kubernetes/history.ts";
import { readLive } from "../../kubernetes/live/live.ts";
import { notRestoredLines, templateDifferences } from "../../kubernetes/not-restored.ts";
import { onlyOwned } from "../../kubernetes/owned-fields.ts";
import { mergeValue } from "../../kubernetes/three-way-merge.ts";
import { changesTemplate, restoredByHelm } from "./restored-by-helm.ts";

const podTemplate = (object: Json | undefined): JsonObject => mapAt(object, "spec", "template");

/** A plan that is not a rollback is returned unchanged, without a call. */
export async function withRestoration(clusters: Clusters, plan: Plan, restores: Restores | undefined): Promise<Plan> {
  const release = releaseIn(plan.changes);
  if (release?.action === "rollback") {
    const workloads = await mapConcurrently(release.objects.filter(changesTemplate), 8, (change) =>
      restoredByHelm(clusters, change, { base: release.base, restores }),
    );
    const ranBefore = Object.fromEntries(workloads.map(({ name, images }) => [name, images]));
    const lines = workloads.flatMap((workload) => workload.lines);
    const otherNotRestored = workloads.flatMap((workload) => (workload.isOfMeant ? [] : workload.lines));
    return {
      ...plan,
      ...storedRestoration(restores),
      ranBefore,
      ...(lines.length > 0 && { notRestored: lines, otherNotRestored }),
    };
  }
  if (restores === undefined) return plan;
  const { object, revision, template } = restores;
  const outcome = resultingTemplate(plan, restores);
  const differences = outcome === null ? await leftBySync(clusters, restores) : templateDifferences(outcome, template);
  const lines = notRestoredLines(`revision ${revision} of ${object.name}`, differences);
  const unknown = `The pod template comes from the app's source. The result names what then differs from revision ${revision} of ${object.name}.`;
  return {
    ...plan,
    ...storedRestoration(restores),
    ranBefore: { [fullName(object)]: templateImages(template) },
    ...(lines.length > 0 && { notRestored: lines, otherNotRestored: [] }),
    ...(outcome === null && { highlights: [...(plan.highlights ?? []), unknown] }),
  };
}

/** A plan is stored and shown, and a template may hold secrets. */
function storedRestoration(restores: Restores | undefined): Pick<Plan, "restored"> {
  if (restores === undefined) return {};
  const { object, revision, name, replaces } = restores;
  return { restored: { object, revision, name, ...(replaces !== undefined && { replaces }) } };
}

/** null where the plan has no preview of the workload. A commit outlasts a direct change that comes before it. */
function resultingTemplate({ changes }: Plan, restores: Restores): JsonObject | null {
  const isWorkload = ({ object }: PreviewedChange): boolean => fullName(object) === fullName(restores.object);
  const commit = findCommit(changes);
  const change = commit?.objects.find(isWorkload) ?? objectChanges(changes).find(isWorkload);
  if (change === undefined) return null;
  const waiting = commit?.waiting.objects.find(isWorkload);
  if (waiting === undefined) return podTemplate(change.after);
  // The commit is made on top of those that wait.
  return podTemplate(mergeValue(waiting.after, change.before, change.after));
}

/** Argo CD leaves the fields that only others have written. */
async function leftBySync(clusters: Clusters, { object, template }: Restores): Promise<readonly FieldDifference[]> {
  const live = await readLive(clusters, object);
  if (isRefusal(live)) return [];
  const entries = listAt(live.object, "metadata", "managedFields");
  const pathsOf = (entry: Json): readonly string[] =>
    templateDifferences(podTemplate(onlyOwned(live.object, mapAt(entry, "fieldsV1"))), template).flatMap(
      ({ path, before }) => (before === undefined ? [] : [path]),
    );
  const argoPaths = entries.filter((entry) => textAt(entry, "manager") === argoManager).flatMap(pathsOf);
  const managedPaths = entries.flatMap(pathsOf);
  return templateDifferences(podTemplate(live.object), template).filter(
    ({ path }) => managedPaths.includes(path) && !argoPaths.includes(path),
  );
}
