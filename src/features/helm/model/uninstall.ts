// Plans the uninstallation of a release: what Helm deletes, which hooks run, and what stays.

import { draft } from "../../../changes/drafts/change.ts";
import { mapConcurrently } from "../../../core/async/map-concurrently.ts";
import { at, textAt } from "../../../core/json/json.ts";
import { fullName, type KubeObject, type ObjectRef } from "../../../core/kube/kube.ts";
import type { Draft, Goal, Undo } from "../../../core/records/plan.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { noNeighbours } from "../../../kubernetes/live/neighbours.ts";
import { ownershipFacts } from "../../../kubernetes/ownership.ts";
import { findHooks, findReplaced } from "./hooks.ts";
import { belongsTo, previewDeletion, toObjectRef } from "./objects.ts";
import type { ChangeableRelease } from "./plan.ts";
import { planRun } from "./run.ts";
import { describeLeftovers, type ReleaseObject } from "./what-stays.ts";

export interface UninstallOptions {
  readonly keepHistory: boolean;
  readonly noHooks: boolean;
}

export async function planUninstall(found: ChangeableRelease, options: UninstallOptions): Promise<Draft | Refusal> {
  const { current, newest } = found;
  // Of a release that is uninstalled, Helm deletes only the history.
  const isGone = newest.status === "uninstalled";
  const all = isGone ? [] : await readObjects(found);
  if (isRefusal(all)) return all;
  const deleted = all.filter(({ fate }) => fate === "deleted");
  const obstacle = options.keepHistory ? checkHistoryStays(found, deleted) : null;
  if (obstacle !== null) return obstacle;

  const hooks = isGone || options.noHooks ? [] : await findHooks(found, current, "uninstall");
  if (isRefusal(hooks)) return hooks;
  const replaced = await findReplaced(found, hooks);
  if (isRefusal(replaced)) return replaced;

  const flags = {
    ...(options.keepHistory && { keepsHistory: true as const }),
    ...(options.noHooks && { skipsHooks: true as const }),
  };
  const deletions = deleted.map(({ object, live }) => previewDeletion(object, live));
  const run = await planRun(
    found,
    { action: "uninstall", base: newest.revision, set: {}, fingerprint: current.fingerprint, ...flags },
    { objects: [...deletions, ...replaced], hooks },
  );
  if (isRefusal(run)) return run;

  const { goals, risks } = run.parts;
  const owners = deleted.flatMap(({ object, live }) => ownershipFacts(live, fullName(object), noNeighbours));
  return draft({
    ...run.parts,
    ...describeLeftovers(found, all, options),
    title: isGone ? `Delete the history of the uninstalled ${found.title}` : `Uninstall ${found.title}`,
    goals: [...deletions.map(({ object }): Goal => ({ kind: "gone", object })), ...goals],
    risks: [...owners.filter(({ kind }) => kind === "gitops-owns"), ...risks],
    undo: buildUndo(found, options),
    alsoDecidedAs: { verb: "delete", args: {} },
  });
}

async function readObjects(found: ChangeableRelease): Promise<readonly ReleaseObject[] | Refusal> {
  const read = await mapConcurrently(found.current.objects, 8, async (manifest) => {
    const object = await toObjectRef(found, manifest);
    if (isRefusal(object)) return object;
    const live = await found.cluster.read(object);
    if (live === null || isRefusal(live)) return live;
    return { object, live, fate: fateOf(found, manifest, live) };
  });
  return read.find(isRefusal) ?? read.filter((one): one is ReleaseObject => one !== null);
}

const policyPath = ["metadata", "annotations", "helm.sh/resource-policy"] as const;

/**
 * Helm keeps an object whose manifest has any resource policy. The bot also keeps one that was annotated by hand, and
 * one that another release has taken over, which older versions of Helm would delete.
 */
function fateOf(found: ChangeableRelease, manifest: KubeObject, live: KubeObject): ReleaseObject["fate"] {
  if (!belongsTo(live, found)) return "foreign";
  const isKept =
    at(manifest, ...policyPath) !== undefined ||
    textAt(live, ...policyPath)
      .trim()
      .toLowerCase() === "keep";
  return isKept ? "kept" : "deleted";
}

function checkHistoryStays(
  { newest, namespace, title }: ChangeableRelease,
  deleted: readonly ReleaseObject[],
): Refusal | null {
  if (newest.status === "uninstalled")
    return refuse("already-so", `${title} is uninstalled already.`, "To delete its history, leave out --keep-history.");

  const isOwnNamespace = ({ kind, name }: ObjectRef): boolean => kind.kind === "Namespace" && name === namespace;
  if (!deleted.some(({ object }) => isOwnNamespace(object))) return null;
  const message = `Namespace ${namespace} is a part of the release, so the history would be deleted with it.`;
  return refuse("target-refuses", message, "Leave out --keep-history.");
}

function buildUndo({ name, namespace, cluster, newest }: ChangeableRelease, { keepHistory }: UninstallOptions): Undo {
  if (!keepHistory) return { kind: "none", because: "the release's history is deleted, with its values." };
  if (newest.status !== "deployed")
    return { kind: "none", because: `revision ${newest.revision} is ${newest.status}.` };

  const args = { release: name, revision: String(newest.revision), cluster: cluster.info.name, namespace };
  const says = `Create the objects of revision ${newest.revision} anew`;
  return { kind: "command", invocation: { verb: "helm rollback", args }, says };
}
