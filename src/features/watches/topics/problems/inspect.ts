// Checks one namespace for one channel: first in the caches, and with `diagnose` if they show something new.
import { mapConcurrently } from "../../../../core/async/map-concurrently.ts";
import { workloadKinds } from "../../../../core/kube/workload-kinds.ts";
import type { BlamedRelease } from "../../../../core/messages/message.ts";
import type { Clock } from "../../../../core/ports/clock.ts";
import type { Overview } from "../../../../core/ports/clusters.ts";
import { isRefusal } from "../../../../core/refusal.ts";
import type { TopicContext } from "../../topic.ts";
import { type DiagnosisNeed, type DiagnosisResult, diagnosisNeeds, type SharedDiagnosis } from "./diagnoses.ts";
import { isReplaced } from "./failed-release.ts";
import type { Trouble } from "./namespace-health.ts";
import type { Place } from "./places.ts";
import { detectSwitchedOff, type SwitchedOff } from "./switched-off.ts";
import { formatTarget, parseWorkloadKey, workloadKey } from "./workload-key.ts";

/** A workload that is watched, and that has failed lately or is in an open notice. */
export interface WatchedWorkload {
  readonly trouble: Trouble | null;
  /** null if it is unhealthy, or if its health is unknown. */
  readonly wellSince: number | null;
  /** It is healthy, and the release that made it fail has been replaced. */
  readonly isFixed: boolean;
  /** It does not fail any more because it does not run. */
  readonly off: SwitchedOff | null;
  /** The Deployment under whose name a Rollout is watched. */
  readonly alias: string | null;
  /** What `diagnose` was asked about: the workload or its namespace. */
  readonly target: string;
  readonly diagnosed: DiagnosisResult | null;
}

export interface View {
  /** Keyed like `shop/Deployment/checkout`. It is empty while the caches are out of date. */
  readonly workloads: ReadonlyMap<string, WatchedWorkload>;
  readonly againAt: number;
}

export interface InspectContext {
  readonly context: TopicContext;
  readonly clock: Clock;
  readonly namespace: string;
  readonly place: Place;
  /** The workloads of the channel's open notices. */
  readonly awaited: ReadonlySet<string>;
  /** The releases that those notices began with. */
  readonly releases: readonly BlamedRelease[];
  /** Whether the channel watches the workload. It is cached, because a watch by label costs a read. */
  readonly covers: (workload: string) => Promise<boolean>;
  /** When the channel's watches began to be checked. */
  readonly startedAt: number;
}

/** A workload that has been healthy for this long is diagnosed once more, to see whether its problem is over. */
export const settledMs = 20_000;
const unreadableRetryMs = 10_000;
/** A channel that starts watching is shown no older diagnosis than this, since the account's rights may have changed. */
const maxInheritedMs = 30_000;

export async function inspectNamespace(inspectContext: InspectContext): Promise<View> {
  const { context, clock, namespace, place } = inspectContext;
  const { health } = place;
  await place.listRollouts(context.cluster, namespace);
  const overview = await context.cluster.loadOverview({ kind: "namespace", namespace });
  if (overview === null || isRefusal(overview) || !overview.live || health.rollouts === null) {
    health.lose();
    const isForbidden = isRefusal(overview) && overview.code === "cluster-forbids";
    return { workloads: new Map(), againAt: clock.now() + (isForbidden ? 30 * unreadableRetryMs : unreadableRetryMs) };
  }
  const changesAt = health.update(overview, clock.now());
  const found = await findWatched(inspectContext, overview);
  const byTarget = [...Map.groupBy(found, ({ target }) => target)];
  const dueAts = await mapConcurrently(byTarget, 2, async ([target, workloads]) => {
    const diagnosis = place.diagnosisOf(target);
    const dueAt = (): number =>
      diagnosis.dueAt(workloads.flatMap((workload) => workloadDiagnosisNeeds(inspectContext, workload, diagnosis)));
    if (dueAt() <= clock.now()) await diagnosis.refresh(context, clock);
    return dueAt();
  });
  return {
    workloads: new Map(
      found.map(({ key, notBefore: _, ...workload }) => [
        key,
        { ...workload, diagnosed: lastDiagnosis(inspectContext, workload.target) },
      ]),
    ),
    againAt: Math.min(changesAt, ...dueAts),
  };
}

function lastDiagnosis({ place, startedAt }: InspectContext, target: string): DiagnosisResult | null {
  const { last } = place.diagnosisOf(target);
  return last !== null && last.at >= startedAt - maxInheritedMs ? last : null;
}

interface FoundWorkload extends Omit<WatchedWorkload, "diagnosed"> {
  readonly key: string;
  /** A diagnosis from before this moment must not be shown. */
  readonly notBefore: number;
}

async function findWatched(inspectContext: InspectContext, overview: Overview): Promise<readonly FoundWorkload[]> {
  const { context, namespace, place, awaited, releases, covers, startedAt } = inspectContext;
  const { health } = place;
  const prefix = `${namespace}/`;
  const failed = [...health.troubles].filter(([, { changedAt }]) => changedAt !== null).map(([key]) => prefix + key);
  const keys = [...new Set([...failed, ...[...awaited].filter((key) => key.startsWith(prefix))])].sort();
  const cluster = context.cluster.info.name;
  const watchesWholeNamespace = context.watches.some(
    ({ scope }) => scope.workload === undefined && (scope.namespace ?? namespace) === namespace,
  );
  // A diagnosis of the namespace lists all its pods and the cluster's nodes, which pays only for several workloads.
  const isAlone = keys.length === 1 && keys.every((key) => workloadKinds.keepingPods.has(parseWorkloadKey(key).kind));
  const namespaceTarget = `${cluster}:${namespace}/`;
  // A message must not go back from what the namespace's diagnosis found to an earlier one of the workload.
  const namespaceDiagnosis = watchesWholeNamespace ? place.diagnosisOf(namespaceTarget).last : null;
  const notBefore = Math.max(startedAt - maxInheritedMs, namespaceDiagnosis?.at ?? 0);
  // Copy it now, because another channel's check may change the health while this one waits.
  const all = keys.map((key) => {
    const localKey = key.slice(prefix.length);
    const deployment = health.rollouts?.find(({ workload }) => workload === localKey)?.deployment ?? null;
    return { key, trouble: health.troubles.get(localKey) ?? null, wellSince: health.wellSince(localKey), deployment };
  });
  const found = await mapConcurrently(all, 4, async ({ deployment, ...entry }): Promise<readonly FoundWorkload[]> => {
    const isCovered = await covers(entry.key);
    const alias = !isCovered && deployment !== null && (await covers(prefix + deployment)) ? prefix + deployment : null;
    if (!isCovered && alias === null && !awaited.has(entry.key)) return [];
    // A watch by name may have no right to the rest of the namespace.
    const target =
      watchesWholeNamespace && !isAlone ? namespaceTarget : formatTarget(cluster, parseWorkloadKey(alias ?? entry.key));
    const release = entry.wellSince === null ? undefined : releases.find(({ workload }) => workload === entry.key);
    const isFixed = release !== undefined && (await isReplaced(context.cluster, release));
    const off =
      entry.wellSince !== null && awaited.has(entry.key)
        ? await detectSwitchedOff(context.cluster, overview, entry.key)
        : null;
    // A workload that lost its label is followed until its notice ends, and opens no new one.
    const trouble = isCovered || alias !== null ? entry.trouble : null;
    return [{ ...entry, trouble, isFixed, off, alias, target, notBefore }];
  });
  return found.flat();
}

function workloadDiagnosisNeeds(
  { awaited }: InspectContext,
  found: FoundWorkload,
  { last }: SharedDiagnosis,
): readonly DiagnosisNeed[] {
  const { key, trouble, wellSince, isFixed, notBefore } = found;
  if (wellSince !== null) {
    const moments = [...(isFixed ? [wellSince] : []), wellSince + settledMs];
    return awaited.has(key) ? moments.map((at) => ({ at, isUrgent: true })) : [];
  }
  if (trouble === null || trouble.failingSince === null) return [];
  const isExplained = last?.problems?.some((problem) =>
    problem.workloads.some((workload) => workloadKey(workload) === key),
  );
  return [
    { at: notBefore, isUrgent: true },
    ...diagnosisNeeds(trouble, isExplained === true, last?.at ?? Number.NEGATIVE_INFINITY),
  ];
}
