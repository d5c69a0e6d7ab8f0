// Adds the users of a ConfigMap to the plan of `set config`, once it is known how the ConfigMap gets its values.

import { at, mapAt, textAt } from "../../../core/json/json.ts";
import { fullName, type ObjectRef, typedName } from "../../../core/kube/kube.ts";
import type { Clusters } from "../../../core/ports/clusters.ts";
import type { CompletedDraft, DryRunDraft } from "../../../core/ports/owner.ts";
import type { ConfigGoal } from "../../../core/records/config-users.ts";
import { findCommit } from "../../../core/records/git.ts";
import type { PreviewedChange } from "../../../core/records/object-change.ts";
import { allObjectChanges, displayedChange, type Goal, objectChanges } from "../../../core/records/plan.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import type { CommandContext } from "../../../core/verbs/context.ts";
import { hashValues } from "../../../features/config-maps/model/values.ts";
import { hasEnded, listPodOwners, type PodOwner } from "../../../kubernetes/config-maps/pod-owners.ts";
import { applyEdits, isApplied } from "../../../kubernetes/edits.ts";
import { type Live, readLive, requireCluster } from "../../../kubernetes/live/live.ts";
import { formatFew, formatName, formatOverridden, formatUsers } from "./card.ts";
import { editedKey } from "./keys.ts";
import { checkRestartsAll } from "./only-restarts.ts";
import type { RestartChoice } from "./restart-choice.ts";
import { checkRestartCount, planRestarts, restarts } from "./restarts.ts";
import { withKeptValues } from "./undo.ts";
import { type FoundUser, findOwnUses, findUsers, toConfigUser } from "./users.ts";

/** Nobody can judge more before approving. */
const maxUsers = 100;

export async function addUsers(
  { draft, changes, clusters }: DryRunDraft & { readonly clusters: Clusters },
  { target, restart = "all" }: { readonly target: ObjectRef; readonly restart: RestartChoice | undefined },
  context: CommandContext,
): Promise<CompletedDraft | Refusal> {
  const [cluster, configMap] = [requireCluster(clusters, target.cluster), await readLive(clusters, target)];
  if (isRefusal(cluster)) return cluster;
  if (isRefusal(configMap)) return configMap;
  const owners = await listPodOwners(cluster, target.namespace);
  if (isRefusal(owners)) return owners;
  const edits = draft.edits?.fields ?? [];
  const isDirect = objectChanges(changes).length > 0;
  const byOwner = isDirect ? [] : (findCommit(changes)?.objects ?? allObjectChanges(changes));
  const own = allObjectChanges(changes).find(({ object }) => fullName(object) === fullName(target));
  const name = textAt(own?.after, "metadata", "name") || target.name;
  const isRenamed = name !== target.name;
  const { restarting } = context;
  const pending = edits.filter((edit) => restarting !== undefined || !isApplied(configMap.object, edit));
  const keys = [...new Set([...pending.map(editedKey), ...findRevertedKeys(configMap, own)])];
  const change = { configMap, keys, isRenamed, byOwner, restart };
  const users = findUsers(owners, change).filter(({ ref }) => restarting?.includes(fullName(ref)) ?? true);
  const unfit = restarting && checkRestartsAll(users, restarting);
  if (unfit) return unfit;
  const removed = pending.filter(({ after }) => after === undefined).map(editedKey);
  const refusal = checkNotRequired(owners, configMap, removed) ?? checkCount(users, configMap);
  const planned = refusal ?? (await planRestarts({ clusters, cluster }, users, context));
  if (isRefusal(planned)) return planned;
  const object = isRenamed ? { ...configMap.ref, name, uid: "" } : configMap.ref;
  const changed = edits.filter((edit) => pending.includes(edit) || edit.before !== edit.after);
  const changedKeys = changed.map(editedKey);
  const values = hashValues(applyEdits({}, changed), changedKeys);
  const goal: ConfigGoal = { kind: "config", object, keys: changedKeys, values, users: users.map(toConfigUser) };
  const before = own === undefined ? null : isDirect ? cluster.hide(own.before) : displayedChange(own).before;
  return {
    restarts: planned.changes,
    draft: {
      ...draft,
      goals: withConfigGoal(draft.goals, goal, [target, ...users.filter(restarts).map(({ ref }) => ref)]),
      risks: [...draft.risks, ...planned.risks],
      affected: planned.affected,
      alsoDecidedAs: [draft.alsoDecidedAs ?? [], planned.runs].flat(),
      highlights: [...formatUsers(users, change), ...formatOverridden(owners, change), ...(draft.highlights ?? [])],
      undo: withKeptValues(draft.undo, { target: object, edits: changed, before, isDirect }),
    },
  };
}

/** An upgrade also takes back the keys that were changed by hand. */
function findRevertedKeys({ object }: Live, own: PreviewedChange | undefined): readonly string[] {
  const [before, after] = [mapAt(own?.before, "data"), mapAt(own?.after, "data")];
  return Object.keys({ ...before, ...after }).filter(
    (key) => at(before, key) !== at(after, key) && at(after, key) !== at(object, "data", key),
  );
}

function checkNotRequired(owners: readonly PodOwner[], configMap: Live, removed: readonly string[]): Refusal | null {
  for (const key of removed) {
    const needing = owners.filter(
      (owner) =>
        !hasEnded(owner.object) && findOwnUses(owner, configMap).some(({ required }) => required.includes(key)),
    );
    if (needing[0] === undefined) continue;
    return refuse(
      "bad-argument",
      `Without the key ${key}, the pods of ${formatFew(needing.map(formatName))} could not start.`,
      `First remove what refers to it, or mark that as optional. See it: \`/ops describe ${typedName(needing[0].ref)}\``,
    );
  }
  return null;
}

function checkCount(users: readonly FoundUser[], { ref }: Live): Refusal | null {
  if (users.length > maxUsers) {
    const message = `${users.length} workloads and pods use ${fullName(ref)}, and set config takes ${maxUsers}.`;
    return refuse("over-limit", message, "Send the whole ConfigMap with `/ops apply --no-restart`");
  }
  return checkRestartCount(users, "Add --restart none, and restart them in steps.");
}

/** It replaces the goals about the same objects: before its restart, a user's last rollout says nothing. */
function withConfigGoal(goals: readonly Goal[], goal: ConfigGoal, covered: readonly ObjectRef[]): readonly Goal[] {
  const [first] = goals;
  if (first?.kind === "commit") return [{ ...first, afterwards: withConfigGoal(first.afterwards, goal, covered) }];
  const names = covered.map(fullName);
  return [goal, ...goals.filter((other) => !("object" in other) || !names.includes(fullName(other.object)))];
}
