// Checks for each container of each app on a configured repository whether the bot could commit another image.

import { mapConcurrently } from "../../../core/async/map-concurrently.ts";
import { fullName } from "../../../core/kube/kube.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import { type BranchRules, readBranchRules } from "./branches.ts";
import { type FoundWorkload, findWorkloads, type Scope } from "./find-workloads.ts";
import { appAndSourceResources, collectObjects } from "./list.ts";
import { findOtherApps, type OtherApps } from "./other-apps.ts";
import type { Planner } from "./planner.ts";
import { type Container, type PossibleCommit, type Problem, toProblem, tryImage } from "./try-image.ts";

export interface CheckOptions {
  readonly scope: Scope;
  /** Asked before each plan. Once it is true, the remaining containers are only counted. */
  readonly isOver: () => boolean;
  readonly onProgress: (done: number, total: number) => void;
}

export interface CheckResult {
  /** A container, a workload, an app or a cluster. */
  readonly subject: string;
  readonly outcome: PossibleCommit | Problem;
}

export interface WorkloadsReport extends Pick<OtherApps, "unconfigured"> {
  readonly branches: readonly BranchRules[];
  readonly results: readonly CheckResult[];
  /** How many containers were left out because the time was over. */
  readonly skipped: number;
  /** For how many commits the host's rules about paths and texts were not read. */
  readonly notAsked: number;
}

/** The renderer runs at most four programs at once, and a plan keeps its renders in memory. */
const concurrency = 4;

export async function checkAllWorkloads(planner: Planner, options: CheckOptions): Promise<WorkloadsReport> {
  const { found, unlisted, others } = await search(planner, options.scope);
  const branches = await readBranchRules(found.flatMap(({ source }) => source ?? []));
  const containers = found.flatMap(({ containers, problem }) => (problem === null ? containers : []));
  const tried = await tryImages(planner, containers, options);
  return {
    branches,
    results: [
      ...unlisted,
      ...found.flatMap(({ ref, problem }) => (problem === null ? [] : { subject: fullName(ref), outcome: problem })),
      ...others.unreached.map(({ subject, problem }) => ({ subject, outcome: problem })),
      ...tried,
    ],
    skipped: containers.length - tried.length,
    notAsked: planner.commitsNotAsked(),
    unconfigured: others.unconfigured,
  };
}

/** The apps of all clusters are listed, because a hub's app may deploy to the cluster in scope. */
async function search(planner: Planner, scope: Scope) {
  const { clusters } = planner.openView();
  const listings = await mapConcurrently(
    clusters.all().flatMap(({ name }) => clusters.get(name) ?? []),
    concurrency,
    async (cluster) => {
      const { name } = cluster.info;
      const apps = await collectObjects(cluster, { resources: appAndSourceResources, namespace: null }, (app) => [app]);
      const isWanted = (scope.cluster ?? name) === name && planner.repositories.length > 0;
      const workloads = isWanted ? await findWorkloads(planner, cluster, scope) : [];
      return { name, apps, workloads, refusal: [apps, workloads].find(isRefusal) };
    },
  );
  const found: readonly FoundWorkload[] = listings.flatMap(({ workloads }) => (isRefusal(workloads) ? [] : workloads));
  const failed = listings.flatMap(({ name, refusal }) => (refusal === undefined ? [] : { name, refusal }));
  const others = findOtherApps(
    listings.flatMap(({ apps }) => (isRefusal(apps) ? [] : apps)),
    {
      clusters: clusters.all(),
      repositories: planner.repositories,
      found,
      scope,
      unlisted: failed.map(({ name }) => name),
    },
  );
  return { found, others, unlisted: failed.map(({ name, refusal }) => unlistedResult(name, refusal)) };
}

function unlistedResult(cluster: string, refusal: Refusal): CheckResult {
  const rbacHint = `Print the rights that the bot needs, read them, and apply them: countersign rbac --cluster ${cluster}`;
  const hint = refusal.code === "cluster-forbids" ? rbacHint : refusal.hint;
  return { subject: `the workloads of ${cluster}`, outcome: { ...toProblem(refusal), kind: "unchecked", hint } };
}

async function tryImages(
  planner: Planner,
  containers: readonly Container[],
  { isOver, onProgress }: CheckOptions,
): Promise<readonly CheckResult[]> {
  let done = 0;
  onProgress(done, containers.length);
  const results = await mapConcurrently(containers, concurrency, async (container) => {
    if (isOver()) return [];
    const outcome = await tryImage(planner, container);
    onProgress(++done, containers.length);
    return [{ subject: `${fullName(container.workload)}, container ${container.name}`, outcome }];
  });
  return results.flat();
}
