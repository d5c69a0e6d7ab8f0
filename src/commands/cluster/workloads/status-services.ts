// Keeps `status` from calling a workload healthy while one of its Services has no endpoints.
// It costs one list of Services, which all who ask about the namespace share for a second. Only a doubt costs more.

import { mapAt } from "../../../core/json/json.ts";
import type { KubeObject, ObjectRef } from "../../../core/kube/kube.ts";
import type { Checks } from "../../../core/ports/checks.ts";
import type { Cluster, Overview, OverviewScope, WorkloadRow } from "../../../core/ports/clusters.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import { podOf } from "../../../kubernetes/affected/workloads.ts";
import type { Live } from "../../../kubernetes/live/live.ts";
import { listOwnServices } from "../../../kubernetes/live/own-services.ts";
import { readServing, type ServingNow } from "../../../kubernetes/live/serving.ts";
import { isSpare } from "../../../kubernetes/network/own-services.ts";
import { hasTargetPort } from "../../../kubernetes/network/serving.ts";
import { selects } from "../../../kubernetes/relations/service-pods.ts";

interface Status {
  readonly overview: Overview;
  readonly notes: readonly string[];
}

/** A StatefulSet may have a Service for each pod. */
const maxDoubts = 5;

const unreadNote = "Its Services were not checked: they could not be read.";

/** Returns the row of a single workload that would be called healthy. */
export function rowToCheckServices({ workloads }: Overview, scope: OverviewScope): WorkloadRow | undefined {
  const [row] = workloads;
  return scope.kind === "workload" && row?.health === "healthy" && row.ready > 0 ? row : undefined;
}

export async function withServices<S extends Status>(
  status: S,
  { cluster, scope, checks }: { readonly cluster: Cluster; readonly scope: OverviewScope; readonly checks: Checks },
): Promise<S> {
  const row = rowToCheckServices(status.overview, scope);
  if (row === undefined) return status;

  const shared = { ...cluster, list: cluster.shared.list };
  const template = status.overview.template ?? (await readTemplate(cluster, row.object));
  const empty = template === null ? null : await findEmptyServices(shared, row.object, template);
  if (empty === null) return { ...status, notes: [...status.notes, unreadNote] };
  if (empty.length === 0) return status;

  const sentences = empty.map(({ ref }) => `${titleOf(checks, ref)} has no ready endpoint.`);
  const cutOff: WorkloadRow = { ...row, health: "no-endpoints", statusText: sentences.join(" ") };
  return { ...status, overview: { ...status.overview, workloads: [cutOff] } };
}

/** For a Rollout, which no watch holds. One with a `workloadRef` has only its selector. */
async function readTemplate(cluster: Cluster, object: ObjectRef): Promise<KubeObject | null> {
  const live = await cluster.shared.read(object);
  if (live === null || isRefusal(live)) return null;

  const template = podOf(live);
  if (Object.keys(template).length > 0) return template;
  return { metadata: { labels: mapAt(live, "spec", "selector", "matchLabels") } };
}

/** Returns null if that is unknown. */
async function findEmptyServices(
  cluster: Cluster,
  object: ObjectRef,
  template: KubeObject,
): Promise<readonly Live[] | null> {
  const services = await listOwnServices(cluster, object, template);
  if (services === null) return null;

  // The workload has ready pods, so a Service that fits their template has endpoints.
  const fits = ({ object: service }: Live): boolean => selects(service, template) && hasTargetPort(service, template);
  const doubtful = services.filter((service) => !fits(service));
  const isNamesake = ({ ref }: Live): number => Number(ref.name === object.name);
  const checked = doubtful.toSorted((a, b) => isNamesake(b) - isNamesake(a)).slice(0, maxDoubts);

  const readings = await Promise.all(checked.map((service) => readServing(cluster, service)));
  if (readings.some(isRefusal)) return null;

  const empty = checked.filter((_, index) => hasNoPods(readings[index]));
  const working = services.filter((service) => !empty.includes(service)).map((service) => service.object);
  return empty.filter((service) => !isSpare(service.object, working, object.name));
}

function hasNoPods(reading: ServingNow | Refusal | undefined): boolean {
  return reading !== undefined && !isRefusal(reading) && reading.pods.length === 0;
}

/** A rule may hide a Service by its kind or its name. */
function titleOf(checks: Checks, object: ObjectRef): string {
  const places = [{ kind: "object", object } as const];
  const args = { kind: object.kind.resource, cluster: object.cluster, namespace: object.namespace ?? "" };
  const isHidden = (checks.denies("status", places) ?? checks.denies("get", places, args)) !== null;
  return isHidden ? "One of its Services" : `Service ${object.name}`;
}
