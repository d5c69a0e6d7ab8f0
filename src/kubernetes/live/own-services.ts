// Lists the Services that belong to a workload, with the person's rights.

import type { KubeObject, ObjectRef } from "../../core/kube/kube.ts";
import type { Cluster } from "../../core/ports/clusters.ts";
import { isRefusal } from "../../core/refusal.ts";
import { isSurelyOf, looksMeantFor } from "../network/own-services.ts";
import { createLister } from "./list.ts";
import type { Live } from "./live.ts";

/** Returns null if the Services can't be listed. */
export async function listOwnServices(
  cluster: Cluster,
  object: ObjectRef,
  template: KubeObject,
): Promise<readonly Live[] | null> {
  const list = await createLister(cluster, object.namespace);
  if (isRefusal(list)) return null;

  const { items, gaps } = await list("services.");
  if (gaps.length > 0) return null;

  const { name, namespace } = object;
  const own = items.filter(
    (service) => isSurelyOf(service.object, name, template) || looksMeantFor(service.object, template),
  );
  const isGuess = (service: Live): boolean => !isSurelyOf(service.object, name, template);
  if (!own.some(isGuess)) return own;

  // A Service with the name of another workload is that one's.
  const overview = await cluster.loadOverview({ kind: "namespace", namespace: namespace ?? "" });
  const rows = overview === null || isRefusal(overview) ? [] : overview.workloads;
  return own.filter((service) => !isGuess(service) || rows.every((row) => row.object.name !== service.ref.name));
}
