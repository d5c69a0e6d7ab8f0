// Finds the datasets in a scope that the person may read, each with its validations and quality gate.

import { mapConcurrently } from "../../../core/async/map-concurrently.ts";
import { type Gaps, joinGaps } from "../../../core/gaps.ts";
import type { Ports } from "../../../core/ports/index.ts";
import { qualityLabel } from "../../../core/records/quality.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import { type Target, targetCluster } from "../../../core/verbs/params.ts";
import { createLister } from "../../../kubernetes/live/list.ts";
import { requireCluster } from "../../../kubernetes/live/live.ts";
import { readDataset, shortName } from "./dataset.ts";
import { evaluateGate, type Gate, gateStates } from "./gate.ts";
import type { Dataset, Validations } from "./port.ts";

export interface DatasetStatus {
  readonly dataset: Dataset;
  readonly ended: Validations["ended"];
  readonly gate: Gate;
}

export interface FoundDatasets extends Gaps {
  /** The worst first. */
  readonly statuses: readonly DatasetStatus[];
}

type ReadContext = Pick<Ports, "clusters" | "datasets" | "clock">;

const maxDatasets = 100;
const concurrency = 4;

export async function readDatasetStatus(
  { datasets, clock }: Omit<ReadContext, "clusters">,
  dataset: Dataset,
): Promise<DatasetStatus> {
  const validations = await datasets.validations(dataset);
  const gate = evaluateGate(dataset, validations, clock.now());
  return { dataset, gate, ended: isRefusal(validations) ? [] : validations.ended };
}

export async function findDatasets(ports: ReadContext, target: Target): Promise<FoundDatasets | Refusal> {
  if (target.kind === "object") {
    const dataset = await readDataset(ports.clusters, target.object);
    return isRefusal(dataset) ? dataset : { statuses: [await readDatasetStatus(ports, dataset)], gaps: [] };
  }
  const onlyCluster = targetCluster(target);
  const names = onlyCluster === null ? ports.clusters.all().map(({ name }) => name) : [onlyCluster];
  const lists = await Promise.all(
    names.map(async (name) => {
      const cluster = requireCluster(ports.clusters, name);
      const list = isRefusal(cluster)
        ? cluster
        : await createLister(cluster, target.kind === "namespace" ? target.namespace : null);
      return isRefusal(list)
        ? { items: [], gaps: [list.message] }
        : list("cronjobs.batch", { labelSelector: qualityLabel });
    }),
  );
  const all = lists.flatMap(({ items }) => items);
  const statuses = await mapConcurrently(all.slice(0, maxDatasets), concurrency, (item) =>
    readDatasetStatus(ports, item),
  );
  const limitGaps =
    all.length > maxDatasets ? [`${all.length - maxDatasets} datasets after the first ${maxDatasets}.`] : [];
  return { statuses: statuses.toSorted(worstFirst), ...joinGaps([...lists, { gaps: limitGaps }]) };
}

const worstFirst = (a: DatasetStatus, b: DatasetStatus): number =>
  gateStates.indexOf(a.gate.state) - gateStates.indexOf(b.gate.state) ||
  shortName(a.dataset.ref).localeCompare(shortName(b.dataset.ref));
