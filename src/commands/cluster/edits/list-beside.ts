// Lists the objects of one kind in a target's namespace, for a plan that must know all of them.

import type { KubeObject, ObjectRef } from "../../../core/kube/kube.ts";
import type { Cluster } from "../../../core/ports/clusters.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { readPages } from "../../../kubernetes/live/list.ts";
import type { Live } from "../../../kubernetes/live/live.ts";

const [limit, maxPages] = [500, 10];

/** Empty where the cluster serves no such kind. */
export async function listBeside(
  cluster: Cluster,
  target: ObjectRef,
  resource: string,
): Promise<readonly Live[] | Refusal> {
  const kind = await cluster.kindOf(resource);
  if (isRefusal(kind)) return kind.code === "no-such-kind" ? [] : kind;
  const keep = (object: KubeObject) => ({ ...object, kind: kind.kind });
  const listed = await readPages(cluster, { kind, namespace: target.namespace, limit, maxPages, keep });
  if (isRefusal(listed)) return listed;
  if (listed.gaps.length === 0) return listed.items;
  const message = `The namespace ${target.namespace} has over ${limit * maxPages} ${kind.resource}, more than the bot reads.`;
  return refuse("unsupported-strategy", message, "Make the change with `/ops apply`.");
}
