// Reads which of some Services have no ready endpoint, in a bounded number of calls.

import { labelsOf } from "../../../core/kube/kube.ts";
import type { Cluster } from "../../../core/ports/clusters.ts";
import { isRefusal } from "../../../core/refusal.ts";
import { listEndpoints } from "../../../kubernetes/endpoints.ts";
import { isFullyListed, type Lister } from "../../../kubernetes/live/list.ts";
import type { Live } from "../../../kubernetes/live/live.ts";
import { readServing } from "../../../kubernetes/live/serving.ts";

/** Pods are the fresher source, and cost one call for each Service. */
const maxReadByPods = 5;
/** So many names fit the URL of one list. */
const maxReadBySlices = 100;

const serviceLabel = "kubernetes.io/service-name";

/** Maps each Service that could be read to whether it is empty. */
export async function readEmptiness(
  cluster: Cluster,
  list: Lister,
  services: readonly Live[],
): Promise<ReadonlyMap<Live, boolean>> {
  if (services.length > maxReadByPods) return readBySlices(list, services.slice(0, maxReadBySlices));

  const emptiness = new Map<Live, boolean>();
  await Promise.all(
    services.map(async (service) => {
      const serving = await readServing(cluster, service);
      if (!isRefusal(serving)) emptiness.set(service, serving.pods.length === 0);
    }),
  );
  return emptiness;
}

async function readBySlices(list: Lister, services: readonly Live[]): Promise<ReadonlyMap<Live, boolean>> {
  const names = [...new Set(services.map(({ ref }) => ref.name))].sort();
  const labelSelector = `${serviceLabel} in (${names.join(",")})`;
  const slices = await list("endpointslices.discovery.k8s.io", { labelSelector });

  const ready = slices.items.filter(({ object }) => listEndpoints(object).some(({ isReady }) => isReady));
  const served = new Set(ready.map(({ ref, object }) => `${ref.namespace}/${labelsOf(object)[serviceLabel]}`));
  const read = services.filter((service) => isFullyListed(service, slices));
  return new Map(read.map((service) => [service, !served.has(`${service.ref.namespace}/${service.ref.name}`)]));
}
