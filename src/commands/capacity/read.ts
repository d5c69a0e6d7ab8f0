// Reads what `capacity` shows, with the person's rights and under the policy, and notes what it could not read.

import { listAt, textAt } from "../../core/json/json.ts";
import type { Ports } from "../../core/ports/index.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { counted } from "../../core/text/plural.ts";
import { type ListingContext, listReadable, mapWithYield } from "../../kubernetes/live/in-clusters.ts";
import type { Live } from "../../kubernetes/live/live.ts";
import { slimPodWithPlacement } from "../../kubernetes/live/slim-pod.ts";
import { type Consumption, measureQuotas, measureVolumes, timeLeft } from "./consumption.ts";
import { historyMs, stepMs } from "./forecast.ts";
import { type NodeLoss, simulateLoss, type VolumeFinder } from "./node-loss.ts";
import { findLargest, measureNode, type NodeRoom } from "./nodes.ts";

export interface NodeFacts {
  readonly rooms: readonly NodeRoom[];
  readonly losses: readonly NodeLoss[];
  /** How many pods have no node. */
  readonly waiting: number;
}

export interface Capacity {
  readonly place: string;
  /** null for a namespace, and where the sums would be wrong. */
  readonly nodes: NodeFacts | null;
  /** The soonest to run out first. */
  readonly consumption: readonly Consumption[];
  readonly unchecked: readonly string[];
}

type CapacityPorts = Pick<Ports, "checks" | "systems" | "clock">;

export async function readCapacity(ports: CapacityPorts, where: Omit<ListingContext, "ports">): Promise<Capacity> {
  const here = { ...where, ports };
  const { name } = here.cluster.info;
  const [claims, quotas, history] = await Promise.all([
    listReadable(here, "persistentvolumeclaims"),
    listReadable(here, "resourcequotas"),
    readHistory(ports, here),
  ]);
  const { nodes, gaps } = here.namespace === null ? await readNodes(here, claims.items) : { nodes: null, gaps: [] };
  const bound = claims.items.filter(({ object }) => textAt(object, "status", "phase") === "Bound");
  const volumes = measureVolumes(bound, history.volumes);
  const unmeasured = history.gaps.length === 0 ? bound.length - volumes.length : 0;
  const unchecked = [
    ...gaps,
    ...claims.gaps,
    ...quotas.gaps,
    ...(bound.length + quotas.items.length > 0 ? history.gaps : []),
    ...(unmeasured > 0
      ? [`${counted(unmeasured, "volume")} without figures: not mounted, or the driver reports none.`]
      : []),
  ];
  const consumption = [...volumes, ...measureQuotas(quotas.items, history.quotas)].sort(
    (a, b) => timeLeft(a) - timeLeft(b) || b.share - a.share,
  );
  const place = here.namespace === null ? name : `${name}:${here.namespace}`;
  return { place, nodes, consumption, unchecked: [...new Set(unchecked)] };
}

async function readHistory({ systems, clock }: CapacityPorts, { cluster, namespace }: ListingContext) {
  const { name } = cluster.info;
  const [trends] = systems
    .signals()
    .filter(({ clusters }) => clusters.length === 0 || clusters.includes(name))
    .flatMap(({ signals }) => signals.trends?.(name) ?? []);
  const subject = "How full volumes are, and when things run out";
  if (trends === undefined)
    return {
      volumes: [],
      quotas: [],
      gaps: [`${subject}: that needs a Prometheus for ${name} that a rule lets you read.`],
    };
  const untilMs = Math.floor(clock.now() / 1_000) * 1_000;
  const query = { namespace, fromMs: untilMs - historyMs, untilMs, stepMs };
  const [volumes, quotas] = await Promise.all([trends.volumes(query), trends.quotas(query)]);
  const orNone = <T>(found: readonly T[] | Refusal): readonly T[] => (isRefusal(found) ? [] : found);
  const gaps = [volumes, quotas].flatMap((found) => (isRefusal(found) ? `${subject}: ${found.message}` : []));
  return { volumes: orNone(volumes), quotas: orNone(quotas), gaps };
}

async function readNodes(here: ListingContext, claims: readonly Live[]) {
  const [nodes, pods, volumes] = await Promise.all([
    listReadable(here, "nodes"),
    listReadable(here, "pods", { keep: slimPodWithPlacement }),
    claims.length === 0 ? { items: [], gaps: [] } : listReadable(here, "persistentvolumes"),
  ]);
  const [missing] = [...nodes.gaps, ...pods.gaps];
  if (missing !== undefined) return { nodes: null, gaps: [`Room on the nodes needs all nodes and pods. ${missing}`] };
  const running = pods.items.filter(
    ({ object }) => !["Succeeded", "Failed"].includes(textAt(object, "status", "phase")),
  );
  const byNode = Map.groupBy(running, ({ object }) => textAt(object, "spec", "nodeName"));
  const rooms = await mapWithYield(nodes.items, (node) => measureNode(node, byNode.get(node.ref.name) ?? []));
  const findVolumes = volumeFinder(volumes.items);
  const losses = findLargest(rooms).map((lost) => simulateLoss(lost, rooms, findVolumes));
  const gaps = volumes.gaps.map((gap) => `Whether volumes tie pods to a zone. ${gap}`);
  return { nodes: { rooms, losses, waiting: byNode.get("")?.length ?? 0 }, gaps };
}

function volumeFinder(volumes: readonly Live[]): VolumeFinder {
  const claimName = ({ object }: Live) => ["namespace", "name"].map((key) => textAt(object, "spec", "claimRef", key));
  const byClaim = new Map(volumes.map((volume) => [claimName(volume).join("/"), volume.object]));
  return ({ ref, object }) =>
    listAt(object, "spec", "volumes")
      .map((volume) => byClaim.get(`${ref.namespace}/${textAt(volume, "persistentVolumeClaim", "claimName")}`))
      .filter((volume) => volume !== undefined);
}
