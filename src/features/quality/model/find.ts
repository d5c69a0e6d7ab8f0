// Finds the datasets in a scope that the person may read, each with its validations and quality gate.

import { severalAtOnce } from "../../../core/async/several-at-once.ts";
import type { Ports } from "../../../core/ports/index.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import { clusterIn, type Target } from "../../../core/verbs/params.ts";
import { listerOf } from "../../../kubernetes/live/list.ts";
import { clusterOf } from "../../../kubernetes/live/live.ts";
import { qualityLabel, readDataset, shortName } from "./dataset.ts";
import { type Gate, gateOf, states } from "./gate.ts";
import type { Dataset, Validations } from "./port.ts";

export interface Standing {
  readonly dataset: Dataset;
  readonly ended: Validations["ended"];
  readonly gate: Gate;
}

export interface Found {
  /** The worst first. */
  readonly standings: readonly Standing[];
  /** What could not be read, and why. */
  readonly gaps: readonly string[];
}

type Reading = Pick<Ports, "clusters" | "datasets" | "clock">;

const mostDatasets = 100;
const atOnce = 4;

export async function standingOf({ datasets, clock }: Omit<Reading, "clusters">, dataset: Dataset): Promise<Standing> {
  const validations = await datasets.validations(dataset);
  const gate = gateOf(dataset, validations, clock.now());
  return { dataset, gate, ended: isRefusal(validations) ? [] : validations.ended };
}

export async function findDatasets(ports: Reading, target: Target): Promise<Found | Refusal> {
  if (target.kind === "object") {
    const dataset = await readDataset(ports.clusters, target.object);
    return isRefusal(dataset) ? dataset : { standings: [await standingOf(ports, dataset)], gaps: [] };
  }
  const only = clusterIn(target);
  const names = only === null ? ports.clusters.all().map(({ name }) => name) : [only];
  const lists = await Promise.all(
    names.map(async (name) => {
      const cluster = clusterOf(ports.clusters, name);
      const list = isRefusal(cluster)
        ? cluster
        : await listerOf(cluster, target.kind === "namespace" ? target.namespace : null);
      return isRefusal(list)
        ? { items: [], gaps: [list.message] }
        : list("cronjobs.batch", { labelSelector: qualityLabel });
    }),
  );
  const all = lists.flatMap(({ items }) => items);
  const standings = await severalAtOnce(all.slice(0, mostDatasets), atOnce, (one) => standingOf(ports, one));
  const over =
    all.length > mostDatasets ? [`${all.length - mostDatasets} datasets after the first ${mostDatasets}.`] : [];
  return { standings: standings.toSorted(worstFirst), gaps: [...lists.flatMap(({ gaps }) => gaps), ...over] };
}

const worstFirst = (a: Standing, b: Standing): number =>
  states.indexOf(a.gate.state) - states.indexOf(b.gate.state) ||
  shortName(a.dataset.ref).localeCompare(shortName(b.dataset.ref));
