// Lists all objects of one kind in a cluster, up to the limit for apps.

import { textAt } from "../../../core/json/json.ts";
import { maxApps } from "../../../core/kube/gitops-app.ts";
import type { Kind } from "../../../core/kube/kube.ts";
import type { Cluster } from "../../../core/ports/clusters.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import type { Live } from "../../../kubernetes/live/live.ts";

const pageSize = 500;

export async function listAll(cluster: Cluster, kind: Kind | undefined): Promise<readonly Live[] | Refusal> {
  const all: Live[] = [];
  let from: string | undefined;
  while (kind !== undefined) {
    const page = await cluster.list({ kind, namespace: null, limit: pageSize, ...(from && { from }) });
    if (isRefusal(page)) return page;
    for (const object of page.items) {
      const metadataText = (key: string) => textAt(object, "metadata", key);
      const ref = {
        cluster: cluster.info.name,
        kind,
        namespace: metadataText("namespace"),
        name: metadataText("name"),
      };
      all.push({ object: { ...object, kind: kind.kind }, ref: { ...ref, uid: metadataText("uid") } });
    }
    from = page.next;
    if (from === undefined) break;
    if (all.length >= maxApps)
      return refuse("over-limit", `${cluster.info.name} has over ${maxApps} ${kind.resource}.`, "Change it in Git.");
  }
  return all;
}
