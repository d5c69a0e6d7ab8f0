// Reads the versions of control planes, nodes and workloads.

import { textAt } from "../../../core/json/json.ts";
import { isRefusal } from "../../../core/refusal.ts";
import type { CheckContext } from "../../../core/verbs/check.ts";
import { type ClusterReader, readAcross } from "../../../kubernetes/live/across-clusters.ts";
import { workloadKinds } from "../../../kubernetes/live/in-clusters.ts";
import {
  allNodes,
  controlPlane,
  type RunningVersion,
  runningVersions,
  type VersionsRead,
} from "../../../kubernetes/versions.ts";

export async function readVersions(
  reader: ClusterReader,
  targets: readonly CheckContext["target"][],
): Promise<VersionsRead> {
  const { found, gaps } = await readAcross<RunningVersion>(reader, targets, async (here, missing) => {
    const cluster = here.cluster.info.name;
    const kinds = await here.cluster.kinds();
    const denied = isRefusal(kinds) ? kinds.message : here.ports.checks.denies("versions", [here.scope]);
    if (denied !== null) missing(denied);
    if (denied !== null || isRefusal(kinds)) return [];
    const { items } = await here.list(...workloadKinds);
    const workloads = items.flatMap(({ ref, object }) =>
      runningVersions(cluster, `${ref.namespace}/${ref.kind.singular}/${ref.name}`, object),
    );
    if (here.namespace !== null) return workloads;
    const [health, nodes] = await Promise.all([here.cluster.health(), here.list("nodes")]);
    if (!health.reachable) missing(health.message);
    return [
      ...(health.reachable ? [{ cluster, what: controlPlane, version: health.version }] : []),
      ...nodes.items.map(({ object }) => ({
        cluster,
        what: allNodes,
        version: textAt(object, "status", "nodeInfo", "kubeletVersion") || "unknown",
      })),
      ...workloads,
    ];
  });
  return { at: reader.ports.clock.now(), running: found, gaps };
}
