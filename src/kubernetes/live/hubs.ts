// Finds the hubs of a cluster, and the Argo CD applications in them that deploy to it.

import { destinationCluster } from "../../core/kube/argo-destination.ts";
import { appKinds } from "../../core/kube/gitops-app.ts";
import type { ObjectRef } from "../../core/kube/kube.ts";
import type { Cluster, Clusters } from "../../core/ports/clusters.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";

export const argoResource = `${appKinds.argo.resource}.${appKinds.argo.group}`;

/** The other clusters whose Argo CD deploys to this one. */
export function otherHubs(clusters: Clusters, name: string): readonly Cluster[] {
  const hubs = new Set(clusters.get(name)?.info.argoCd?.map(({ hub }) => hub));
  return [...hubs].filter((hub) => hub !== name).flatMap((hub) => clusters.get(hub) ?? []);
}

/** Leaves out an app of that name that deploys to another cluster. */
export async function findInHubs(
  clusters: Clusters,
  cluster: string,
  name: string,
): Promise<readonly ObjectRef[] | Refusal> {
  const apps: ObjectRef[] = [];
  for (const hub of otherHubs(clusters, cluster)) {
    const found = await hub.find({ name }, [argoResource]);
    if (isRefusal(found)) return found;
    for (const ref of found.filter((candidate) => candidate.name === name)) {
      const app = await hub.read(ref);
      if (isRefusal(app)) return app;
      if (app !== null && destinationCluster(clusters.all(), ref.cluster, app) === cluster) apps.push(ref);
    }
  }
  return apps;
}
