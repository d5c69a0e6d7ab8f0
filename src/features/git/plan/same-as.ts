// Lists the other commands that a commit amounts to, so that Git can't bypass their rules.

import { placesOfChange } from "../../../changes/object-places.ts";
import { isReleaseField } from "../../../changes/release-fields.ts";
import { mapAt, numberAt } from "../../../core/json/json.ts";
import { exactName } from "../../../core/kube/kube.ts";
import type { Place, StepQuestion } from "../../../core/policy/policy.ts";
import type { Clusters } from "../../../core/ports/clusters.ts";
import type { CommitChange } from "../../../core/records/git.ts";
import type { SameAs } from "../../../core/records/helm.ts";
import type { PreviewedChange } from "../../../core/records/object-change.ts";
import { fieldDifferences } from "../../../kubernetes/diff.ts";
import type { CommittedObject } from "./runs.ts";
import { formatTarget, runsPods } from "./targets.ts";

interface CommitScope {
  /** The bot's own syncs. A sync runs hooks, and undoes manual changes in all of an app's objects. */
  readonly syncs: readonly PreviewedChange[];
  /** The configuration names the place. Only then can the commit change more than follows from the typed command. */
  readonly isAtPlace: boolean;
  /** The typed workload's replicas in Git, if its change starts from another number. A rule's bounds apply to both steps. */
  readonly replicasInGit?: number | undefined;
}

export function equivalentCommands(
  { objects, waiting }: Pick<CommitChange, "objects" | "waiting">,
  { syncs, isAtPlace, replicasInGit }: CommitScope,
  clusters: Clusters,
): readonly SameAs[] {
  const placesOf = (change: PreviewedChange) =>
    placesOfChange(change, clusters.get(change.object.cluster)?.info.environment ?? "");
  const applyCommands = [
    ...objects.filter((object) => isAtPlace && !changesOnlyReleaseFields(object)),
    ...waiting.objects,
  ].map((change) => {
    const { cluster, namespace } = change.object;
    return { verb: "apply", args: { cluster, ...(namespace !== null && { namespace }) }, places: placesOf(change) };
  });
  const syncCommands = syncs.flatMap((sync) => [
    { verb: "sync", args: { target: exactName(sync.object) }, places: placesOf(sync) },
    { verb: "apply", args: { cluster: sync.object.cluster }, places: placesOf(sync) },
  ]);
  const scaleCommands = objects.slice(0, 1).flatMap((typed) => {
    if (replicasInGit === undefined) return [];
    const before = { ...typed.before, spec: { ...mapAt(typed.before, "spec"), replicas: replicasInGit } };
    const args = { target: exactName(typed.object), replicas: String(numberAt(typed.after, 0, "spec", "replicas")) };
    return [{ verb: "scale", args, places: placesOf({ ...typed, before }) }];
  });
  const jobCommands = [...objects, ...waiting.objects].flatMap((change) => commandsForRun(change, placesOf));
  return [...applyCommands, ...syncCommands, ...scaleCommands, ...jobCommands];
}

/** Each is decided as if it were typed, so that no rule for the image of a workload lets anybody run or delete a Job. */
function commandsForRun(
  change: CommittedObject,
  placesOf: (change: PreviewedChange) => readonly Place[],
): readonly (SameAs & Pick<StepQuestion, "typed" | "sideEffect">)[] {
  const { object, operation, run } = change;
  if (run === undefined) return [];
  const asTyped = (verb: string, sideEffect: string, args: SameAs["args"], decided: PreviewedChange) => {
    return { verb, typed: verb, sideEffect, args, places: placesOf(decided) };
  };
  const where = { cluster: object.cluster, ...(object.namespace !== null && { namespace: object.namespace }) };
  const cause = `The commit also ${runsPods(change) ? "runs" : "creates"} ${formatTarget(change)}`;
  const created = operation === "create" ? [asTyped("apply", cause, where, change)] : [];
  if (run.kind === "hook" || run.deletes === null) return created;
  const old = { ...change, object: { ...object, name: run.deletes }, operation: "delete", after: null } as const;
  const target = exactName(old.object);
  return [...created, asTyped("delete", `The commit also deletes ${formatTarget(old)}`, { target }, old)];
}

/** Images and replicas are decided as `set image` and `scale` anyway. */
const changesOnlyReleaseFields = ({ before, after }: PreviewedChange): boolean =>
  fieldDifferences(before, after).every(isReleaseField);
