// Dry-runs the calls of a draft, to learn what the server would store.

import { hiddenRefusal } from "../../changes/hidden-change.ts";
import { mapConcurrently } from "../../core/async/map-concurrently.ts";
import { memoizeWeak } from "../../core/async/memoize.ts";
import { sameJson } from "../../core/json/digest.ts";
import { at, isJsonObject, type Json, listAt, mapAt, textAt } from "../../core/json/json.ts";
import { fullName, type KubeObject } from "../../core/kube/kube.ts";
import type { Person } from "../../core/person.ts";
import type { Clusters } from "../../core/ports/clusters.ts";
import { isOfKind } from "../../core/records/applied-release.ts";
import type { ObjectChange, PreviewedChange } from "../../core/records/object-change.ts";
import { type Change, type Draft, objectChanges, type PlannedChange } from "../../core/records/plan.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { withoutAllocated } from "../../kubernetes/allocated.ts";
import { fieldDifferences } from "../../kubernetes/diff.ts";
import { normalizeForChange } from "../../kubernetes/normalise.ts";
import { clusterConfig } from "../cluster-config.ts";
import type { Deps } from "../deps.ts";
import { countKeptPods } from "./kept-pods.ts";

interface PreviewContext extends Pick<Deps, "config"> {
  readonly clusters: Clusters;
  /** Whose call it is, for a change with a role of its own. */
  readonly person?: Person;
  /** The changes are approved, and planned again before they run. */
  readonly isApproved: boolean;
  /** Those changes as they were stored. */
  readonly approved?: readonly Change[] | undefined;
  /** The verb's own dry runs. Each takes the place of the first one here. */
  readonly dryRuns?: Draft["dryRuns"];
}

type Answer = KubeObject | null | Refusal;

/** Objects whose dry runs are made together. */
const concurrency = 8;

export async function previewAll(
  context: PreviewContext,
  changes: readonly Change[],
): Promise<readonly PlannedChange[] | Refusal> {
  const planned = await mapConcurrently(changes, concurrency, async (change) => {
    if (change.kind !== "object") return change;
    if (change.dryRunAfter !== undefined) return asInManifest(context, change);
    const previewed = await preview(withRole(context, change), change);
    return isRefusal(previewed) && change.isHidden === true ? hiddenRefusal(previewed) : previewed;
  });
  const refusal = planned.find(isRefusal);
  return refusal ?? planned.filter((change): change is PlannedChange => !isRefusal(change));
}

function withRole(context: PreviewContext, { role }: ObjectChange): PreviewContext {
  const { clusters, person } = context;
  if (role === undefined || person === undefined) return context;
  return { ...context, dryRuns: undefined, clusters: clusters.as({ kind: "person", person, role }) };
}

/** A dry run's answer has tags in place of a Secret's values, and so must this. */
function asInManifest({ clusters }: PreviewContext, change: ObjectChange): PreviewedChange | Refusal {
  const cluster = clusters.get(change.object.cluster);
  if (cluster === null) return noSuchCluster(change.object.cluster);

  const manifest = normalizeForChange(change, mapAt(change.call.body));
  return { ...change, after: isOfKind(change.object, "secrets") ? cluster.hide(manifest) : manifest };
}

/**
 * A value that differs between two dry runs can't be promised. An approved change always needs two that agree. Any other
 * gets the second only if the server may write values of its own.
 */
async function preview(context: PreviewContext, change: ObjectChange): Promise<PreviewedChange | Refusal> {
  const { clusters } = context;
  const cluster = clusters.get(change.object.cluster);
  if (cluster === null) return noSuchCluster(change.object.cluster);
  const allowed = clusterConfig(context, change.object.cluster)?.unstablePaths ?? [];
  const dryRun = () => cluster.preview(change.call);
  const own = context.dryRuns?.get(change.call);
  const [first, concurrent] = await Promise.all([own ?? dryRun(), secondRun(context, change, { allowed, dryRun })]);
  // The dry run needs the same rights as the call. The review only says which one is missing, and who can give it.
  if (isRefusal(first)) return (first.code === "cluster-forbids" ? await cluster.mayWrite(change.call) : null) ?? first;
  if (isRefusal(concurrent)) return concurrent;
  if (change.operation === "delete" || first === null) return { ...change, after: null };
  const after = plannedResult(change, first);
  const second = concurrent === undefined && hasServerValues(change, after) ? await dryRun() : concurrent;
  if (isRefusal(second)) return second;
  if (second === null) return { ...change, after: null };
  const secondAfter = second === undefined ? after : plannedResult(change, second);
  const unstable = secondAfter === after ? [] : fieldDifferences(after, secondAfter).map((field) => field.path);
  const surprising = unstable.filter((path) => !allowed.includes(path));
  if (surprising.length > 0) return unstableRefusal(change, surprising);
  const steady = unstable.length === 0 ? after : mapAt(withoutPaths(after, secondAfter, change.before));
  return { ...change, after: asApproved(context, change, steady), ...(await countKeptPods(clusters, change, first)) };
}

/** Returns undefined if it depends on the first result whether a second run is needed. */
function secondRun(
  context: PreviewContext,
  change: ObjectChange,
  { allowed, dryRun }: { readonly allowed: readonly string[]; readonly dryRun: () => Promise<Answer> },
): Promise<Answer> | Answer | undefined {
  if (allowed.length > 0) return dryRun();
  if (!context.isApproved) return undefined;

  // If the verb's dry run has the result that people approved, two runs agree already.
  const own = context.dryRuns?.get(change.call);
  const stored = own === undefined ? null : findApproved(context, change);
  return own !== undefined && stored !== null && sameJson(plannedResult(change, own), stored) ? own : dryRun();
}

const approvedByPath = memoizeWeak((approved: readonly Change[]) => {
  const changes: readonly (ObjectChange & Partial<PreviewedChange>)[] = objectChanges(approved);
  return Map.groupBy(changes, ({ call }) => call.path);
});

const findApproved = ({ approved }: PreviewContext, { call }: ObjectChange): KubeObject | null =>
  approved === undefined ? null : (approvedByPath(approved).get(call.path)?.[0]?.after ?? null);

/** What the server allocates differs in the write, so it is neither shown nor part of the digest. */
function plannedResult(change: ObjectChange, object: KubeObject): KubeObject {
  return mapAt(withoutAllocated(normalizeForChange(change, object), [change.call.body, change.before]));
}

/** A stored plan may hold the values that its dry run allocated. It keeps them, so that its digest and its votes stay. */
function asApproved(context: PreviewContext, change: ObjectChange, after: KubeObject): KubeObject {
  const stored = findApproved(context, change);
  const isSame = stored !== null && sameJson(withoutAllocated(stored, [change.call.body, change.before]), after);
  return isSame ? stored : after;
}

/** Whether a changed field has a value that the call does not hold: a default, or what a webhook wrote. */
function hasServerValues({ before, call }: ObjectChange, after: KubeObject): boolean {
  const sent = new Set(collectValues(call.body));
  return fieldDifferences(before, after).some((field) => collectValues(field.after).some((value) => !sent.has(value)));
}

function collectValues(value: Json | undefined): readonly Json[] {
  if (value === undefined || value === null) return [];
  return typeof value === "object" ? Object.values(value).flatMap(collectValues) : [value];
}

export function noSuchCluster(name: string): Refusal {
  return refuse("no-such-cluster", `Cluster “${name}” is no longer configured.`, "Clusters: `/ops status`");
}

function unstableRefusal(change: ObjectChange, paths: readonly string[]): Refusal {
  return refuse(
    "unstable-dry-run",
    `A webhook of the cluster writes different values each time to ${fullName(change.object)}, at ${paths.join(", ")}.`,
    "The bot's admin can allow this under clusters[].ignoreDifferences in the configuration.",
  );
}

/** Where dry runs may differ, the earlier value is used, so such a path is neither shown nor part of the digest. */
function withoutPaths(first: Json, second: Json | undefined, before: Json | undefined): Json | undefined {
  if (JSON.stringify(first) === JSON.stringify(second)) return first;
  if (Array.isArray(first) && Array.isArray(second))
    return first.map((item, i) => withoutPaths(item, sameItem(second, item, i), sameItem(before, item, i)) ?? null);
  if (!isJsonObject(first) || !isJsonObject(second)) return before;
  const kept = Object.entries(first).map(([key, value]) => [key, withoutPaths(value, second[key], at(before, key))]);
  return Object.fromEntries(kept.filter(([, value]) => value !== undefined));
}

/** By position, unless an item of another name stands there. */
function sameItem(list: Json | undefined, item: Json, index: number): Json | undefined {
  const hasName = (other: Json | undefined) => textAt(other, "name") === textAt(item, "name");
  return hasName(listAt(list)[index]) ? listAt(list)[index] : listAt(list).find(hasName);
}
