// Lists the objects of one kind in a target's namespace, for a plan that must know all of them.

import { textAt } from "../../../core/json/json.ts";
import type { ObjectRef } from "../../../core/kube/kube.ts";
import type { Cluster } from "../../../core/ports/clusters.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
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
  const found: Live[] = [];
  let from: string | undefined;
  for (let count = 0; count < maxPages; count++) {
    const page = await cluster.list({ kind, namespace: target.namespace, limit, ...(from && { from }) });
    if (isRefusal(page)) return page;
    for (const object of page.items) {
      const [name, uid] = [textAt(object, "metadata", "name"), textAt(object, "metadata", "uid")];
      found.push({ object: { ...object, kind: kind.kind }, ref: { ...target, kind, name, uid } });
    }
    from = page.next;
    if (from === undefined) return found;
  }
  const message = `The namespace ${target.namespace} has over ${limit * maxPages} ${kind.resource}, more than the bot reads.`;
  return refuse("unsupported-strategy", message, "Make the change with `/ops apply`.");
}
