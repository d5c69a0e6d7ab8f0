// Reads the CronJobs that consume a dataset, and those that its quarantine holds.

import { mapConcurrently } from "../../../core/async/map-concurrently.ts";
import { textAt } from "../../../core/json/json.ts";
import { type ObjectRef, typedName } from "../../../core/kube/kube.ts";
import type { Clusters } from "../../../core/ports/clusters.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { createLister } from "../../../kubernetes/live/list.ts";
import { type Live, requireCluster } from "../../../kubernetes/live/live.ts";
import { quoted, shortName } from "./dataset.ts";
import { heldNames } from "./holds.ts";
import type { Dataset } from "./port.ts";

export interface DatasetConsumers {
  readonly dataset: Dataset;
  readonly consumers: readonly Live[];
  /** Notes for the card on CronJobs that may read the dataset but are not in `consumers`. */
  readonly notes: readonly string[];
}

/** The label that marks a consumer of the dataset. Its value is the dataset's namespace. */
export const consumerLabel = ({ name }: ObjectRef): string => `consumes.countersign.dev/${name}`;

const maxConsumers = 50;

/** Lists the CronJobs with the consumer label, in every namespace that the person may list. */
export async function readConsumers(clusters: Clusters, dataset: Dataset): Promise<DatasetConsumers | Refusal> {
  const { ref } = dataset;
  const cluster = requireCluster(clusters, ref.cluster);
  const list = isRefusal(cluster) ? cluster : await createLister(cluster, null);
  if (isRefusal(list)) return list;
  const label = consumerLabel(ref);
  const { items, gaps, whole } = await list("cronjobs.batch", { labelSelector: label });
  const hint = `To see them: \`/ops get cronjobs -n ${ref.namespace}\``;
  if (whole.length === 0)
    return refuse("cluster-unreachable", `The consumers of ${shortName(ref)} could not be listed. ${gaps[0]}`, hint);
  const labelOf = ({ object }: Live) => textAt(object, "metadata", "labels", label);
  const consumesDataset = (cronJob: Live) =>
    (["", "true"].includes(labelOf(cronJob)) ? cronJob.ref.namespace : labelOf(cronJob)) === ref.namespace;
  const labelled = items.filter((item) => item.ref.uid !== ref.uid);
  const consumers = labelled.filter(consumesDataset);
  if (consumers.length > maxConsumers) {
    const message = `${shortName(ref)} has ${consumers.length} consumers. A quarantine holds at most ${maxConsumers}.`;
    return refuse("bad-argument", message, hint);
  }
  const notHeldNotes = labelled
    .filter((cronJob) => !consumesDataset(cronJob))
    .slice(0, 5)
    .map(
      (cronJob) =>
        `${shortName(cronJob.ref)} is not held: its label says ${quoted(labelOf(cronJob))}, not “${ref.namespace}”.`,
    );
  return {
    dataset,
    consumers,
    notes: [...gaps.map((gap) => `Consumers may be missing. Not read: ${gap}`), ...notHeldNotes],
  };
}

/**
 * Reads the held CronJobs, even those that lost their label. Refuses if one can't be read, since it would stay
 * suspended for good.
 */
export async function readHeldCronJobs(clusters: Clusters, dataset: Dataset): Promise<readonly Live[] | Refusal> {
  const cluster = requireCluster(clusters, dataset.ref.cluster);
  if (isRefusal(cluster)) return cluster;
  const read = await mapConcurrently(heldNames(dataset), 4, async (text): Promise<readonly Live[] | Refusal> => {
    const [namespace = "", name = ""] = text.split("/");
    const object = await cluster.read({ ...dataset.ref, namespace, name });
    if (isRefusal(object)) {
      const message = `The quarantine holds ${text}, which could not be read. ${object.message}`;
      return refuse(object.code, message, `To see all that it holds: \`/ops quality ${typedName(dataset.ref)}\``);
    }
    return object === null
      ? []
      : [{ object, ref: { ...dataset.ref, namespace, name, uid: textAt(object, "metadata", "uid") } }];
  });
  return read.find(isRefusal) ?? read.flatMap((result) => (isRefusal(result) ? [] : result));
}
