// `backups`: shows the last good backup of each system, and compares its age with the RPO.

import { joinDistinctGaps } from "../../core/gaps.ts";
import { fullName } from "../../core/kube/kube.ts";
import type { Clusters } from "../../core/ports/clusters.ts";
import { isRefusal } from "../../core/refusal.ts";
import { defineRead } from "../../core/verbs/action.ts";
import { scope, type Target, targetCluster } from "../../core/verbs/params.ts";
import { postgresSystems } from "../../kubernetes/backups/cloudnative-pg.ts";
import { jobSystems } from "../../kubernetes/backups/jobs.ts";
import { type FoundBackups, sourceKinds } from "../../kubernetes/backups/system.ts";
import { veleroSystems } from "../../kubernetes/backups/velero.ts";
import { createLister } from "../../kubernetes/live/list.ts";
import { requireCluster } from "../../kubernetes/live/live.ts";
import { render } from "./render.ts";

const readersByGroup = [
  ["batch", jobSystems],
  ["velero.io", veleroSystems],
  ["postgresql.cnpg.io", postgresSystems],
] as const;

export const backups = defineRead({
  name: "backups",
  usableBy: ["runbooks", "schedules"],
  shows: ["get"],
  summary: "Show the last good backup of each system",
  examples: ["backups", "backups data", "backups warehouse-backup"],
  params: {
    target: scope({ kinds: sourceKinds, summary: "a cluster, a namespace or what makes a backup; all if left out" }),
  },
  needs: ["clusters", "clock"],
  async observe({ clusters, clock }, { target }) {
    const clusterName = targetCluster(target);
    const names = clusterName === null ? clusters.all().map(({ name }) => name) : [clusterName];
    const found = (await Promise.all(names.map((name) => readClusterBackups(clusters, name, target)))).flat();
    const systems = found
      .flatMap((result) => result.systems)
      .filter(
        ({ sources }) =>
          target.kind !== "object" || sources.some(({ ref }) => fullName(ref) === fullName(target.object)),
      );
    return { systems, ...joinDistinctGaps(found), now: clock.now() };
  },
  answer: ({ now, ...found }) => render(found, now),
});

export async function readClusterBackups(
  clusters: Clusters,
  name: string,
  target: Target,
): Promise<readonly FoundBackups[]> {
  const object = target.kind === "object" ? target.object : null;
  const namespace = target.kind === "namespace" ? target.namespace : (object?.namespace ?? null);
  const cluster = requireCluster(clusters, name);
  const list = isRefusal(cluster) ? cluster : await createLister(cluster, namespace);
  if (isRefusal(list)) return [{ systems: [], gaps: [`${list.message} ${list.hint}`] }];
  return Promise.all(
    readersByGroup.filter(([group]) => object === null || object.kind.group === group).map(([, read]) => read(list)),
  );
}
