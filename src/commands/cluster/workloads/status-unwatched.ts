// Reads the kinds that `status` needs and the watch caches do not hold: Jobs, Spark applications, Rollouts and Services.

import type { Cluster, Overview, OverviewScope } from "../../../core/ports/clusters.ts";
import type { Ports } from "../../../core/ports/index.ts";
import { isRefusal } from "../../../core/refusal.ts";
import type { CommandContext } from "../../../core/verbs/context.ts";
import { rolloutResource } from "../../../kubernetes/argo-rollout.ts";
import { createLister, type Lister } from "../../../kubernetes/live/list.ts";
import type { Live } from "../../../kubernetes/live/live.ts";
import { applications } from "../../../kubernetes/spark/application.ts";
import { rolloutRow, rowsToCheck, withRollouts } from "./status-rollouts.ts";
import { type FailedRun, failedJobs, failedSparkRuns } from "./status-runs.ts";
import { checkServices, needsServiceCheck } from "./status-services.ts";

export interface CompletedStatus {
  readonly overview: Overview;
  readonly notes: readonly string[];
  /** Background that is no warning. */
  readonly remarks?: readonly string[];
  /** Says which Services are empty because their workload is scaled to 0. */
  readonly idle?: string;
  readonly failed: readonly FailedRun[];
  /** The kinds that were not read, or only in part. */
  readonly unread: readonly string[];
}

export interface StatusQuery {
  readonly cluster: Cluster;
  readonly scope: OverviewScope;
  readonly overview: Overview;
  readonly context: CommandContext;
}

/** `status` must also answer while a cluster hangs. */
const timeoutMs = 2_000;

const kinds = {
  Jobs: "jobs.batch",
  CronJobs: "cronjobs.batch",
  "Spark applications": applications,
  Rollouts: rolloutResource,
} as const;

/** An overview is cached for a second at most, and so is the extra data that was read for each reader. */
const cache = new WeakMap<Overview, Map<string, CompletedStatus>>();
const readerKey = ({ person, stepOf }: CommandContext): string => JSON.stringify([person, stepOf]);

/** Returns null if completing the status needs a call to the cluster. */
export function completeFromCache({ scope, overview, context }: StatusQuery): CompletedStatus | null {
  const isWatched = scope.kind === "workload" && scope.object.kind.kind !== "Rollout";
  const needsCalls = (): boolean =>
    overview.workloads.some(needsServiceCheck) || rowsToCheck(overview, scope).length > 0;
  const isComplete = !overview.live || (isWatched && !needsCalls());
  return isComplete
    ? { overview, notes: [], failed: [], unread: [] }
    : (cache.get(overview)?.get(readerKey(context)) ?? null);
}

export async function completeStatus(
  ports: Pick<Ports, "clock" | "checks">,
  statusQuery: StatusQuery,
): Promise<CompletedStatus> {
  const { overview, scope, context } = statusQuery;
  const cached = completeFromCache(statusQuery);
  if (cached !== null) return cached;
  const controller = new AbortController();
  const timeout = ports.clock.wait(timeoutMs, controller.signal).then(() => null);
  const found = await Promise.race([readAll(ports, statusQuery), timeout]).finally(() => controller.abort("over"));
  if (found === null)
    return { overview, notes: [], failed: [], unread: [scope.kind === "workload" ? "Services" : "Jobs", "Rollouts"] };
  cache.set(overview, (cache.get(overview) ?? new Map()).set(readerKey(context), found));
  return found;
}

async function readAll(ports: Pick<Ports, "checks">, statusQuery: StatusQuery): Promise<CompletedStatus | null> {
  const { cluster, scope } = statusQuery;
  const list = await createLister({ ...cluster, list: cluster.shared.list }, namespaceOf(scope));
  if (isRefusal(list)) return null;

  const { rollouts, ...status } = await readUnwatchedKinds(ports, statusQuery, list);
  const { overview } = status;
  const checked = await checkServices({ cluster, scope, overview, checks: ports.checks, list, rollouts });
  return { ...status, ...checked, notes: [...status.notes, ...checked.notes] };
}

function namespaceOf(scope: OverviewScope): string | null {
  if (scope.kind === "cluster") return null;
  return scope.kind === "namespace" ? scope.namespace : scope.object.namespace;
}

async function readUnwatchedKinds(
  { checks }: Pick<Ports, "checks">,
  { cluster, scope, overview }: StatusQuery,
  list: Lister,
): Promise<CompletedStatus & { readonly rollouts: readonly Live[] }> {
  const singleWorkload = scope.kind === "workload" ? scope.object : null;
  if (singleWorkload !== null && singleWorkload.kind.kind !== "Rollout")
    return { ...(await withRollouts(cluster, overview, scope)), failed: [], unread: [], rollouts: [] };
  const unread: string[] = [];
  const listKind = async (label: keyof typeof kinds) => {
    if (singleWorkload !== null && label !== "Rollouts") return [];
    const { items, gaps } = await list(
      kinds[label],
      singleWorkload === null ? {} : { fieldSelector: `metadata.name=${singleWorkload.name}` },
    );
    if (gaps.length > 0) unread.push(label);
    return items;
  };
  const [corrected, jobs, apps, rollouts] = await Promise.all([
    withRollouts(cluster, overview, scope),
    listKind("Jobs"),
    listKind("Spark applications"),
    listKind("Rollouts"),
  ]);
  const crons = failedJobs(jobs, []).length > 0 ? await listKind("CronJobs") : [];
  // A rule may hide an object from `status` by its kind or its name.
  const isShown = ({ object }: Pick<FailedRun, "object">) =>
    checks.denies("status", [{ kind: "object", object }]) === null;
  const failed = [...failedJobs(jobs, crons), ...failedSparkRuns(apps)];
  const rows = rollouts.filter(({ ref }) => !corrected.counted.has(ref.uid)).map(rolloutRow);
  const [shownRuns, shownRows] = [failed.filter(isShown), rows.filter(isShown)];
  const isHidden = shownRuns.length < failed.length || shownRows.length < rows.length;
  const workloads = [...corrected.overview.workloads, ...shownRows];
  return {
    overview: shownRows.length === 0 ? corrected.overview : { ...corrected.overview, workloads },
    notes: corrected.notes,
    remarks: corrected.remarks,
    failed: shownRuns,
    rollouts,
    unread: [...unread.sort(), ...(isHidden ? ["what a policy rule hides from you"] : [])],
  };
}
