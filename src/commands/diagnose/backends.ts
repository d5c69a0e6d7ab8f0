// Finds the pods, endpoints and workloads behind a Service or an Ingress.

import { memoizeWeak } from "../../core/async/memoize.ts";
import { at, type Json, listAt, numberAt, textAt } from "../../core/json/json.ts";
import { listContainers } from "../../core/kube/containers.ts";
import { type KubeObject, labelsOf } from "../../core/kube/kube.ts";
import { isWanted } from "../../kubernetes/health/containers.ts";
import { momentAt } from "../../kubernetes/health/times.ts";
import { nameOf, type ObjectName } from "./named.ts";
import { ingressServiceNames, labelKeys, type Snapshot, selects, soughtLabel, templateLabels } from "./snapshot.ts";

export const inSameNamespace = (one: KubeObject, other: KubeObject): boolean =>
  nameOf(one).namespace === nameOf(other).namespace;

const podsByLabel = memoizeWeak((snapshot: Snapshot): ReadonlyMap<string, readonly KubeObject[]> => {
  const labelled = snapshot
    .all("Pod")
    .filter(isWanted)
    .flatMap((pod) => labelKeys(pod, labelsOf(pod)).map((label) => ({ label, pod })));
  return new Map(
    [...Map.groupBy(labelled, ({ label }) => label)].map(([label, all]) => [label, all.map(({ pod }) => pod)]),
  );
});

/** A service's pods, as far as they were read. */
export const podsBehind = (snapshot: Snapshot, service: KubeObject): readonly KubeObject[] =>
  (podsByLabel(snapshot).get(soughtLabel(service)) ?? []).filter((pod) => selects(service, labelsOf(pod)));

const workloadsByNamespace = memoizeWeak((snapshot: Snapshot) =>
  Map.groupBy(["Deployment", "StatefulSet", "DaemonSet"].flatMap(snapshot.all), (one) => nameOf(one).namespace),
);

export const namespaceWorkloads = (snapshot: Snapshot, beside: KubeObject): readonly KubeObject[] =>
  workloadsByNamespace(snapshot).get(nameOf(beside).namespace) ?? [];

const slicesByService = memoizeWeak((snapshot: Snapshot) =>
  Map.groupBy(
    snapshot.all("EndpointSlice"),
    (slice) => `${nameOf(slice).namespace}/${labelsOf(slice)["kubernetes.io/service-name"]}`,
  ),
);

const serviceSlices = (snapshot: Snapshot, service: KubeObject): readonly KubeObject[] =>
  slicesByService(snapshot).get(`${nameOf(service).namespace}/${nameOf(service).name}`) ?? [];

/** Returns when the cluster last added or removed an endpoint, from the managed fields of its EndpointSlices. */
export function endpointsChangedAt(snapshot: Snapshot, service: KubeObject): number | null {
  const writes = serviceSlices(snapshot, service).flatMap((slice) => listAt(slice, "metadata", "managedFields"));
  const times = writes.flatMap((write) => momentAt(write, "time") ?? []);
  return times.length === 0 ? null : Math.max(...times);
}

/** Returns the endpoints that the cluster lists for a service; null if its EndpointSlices were not read. */
export function serviceEndpoints(snapshot: Snapshot, service: KubeObject): readonly Json[] | null {
  const slices = serviceSlices(snapshot, service);
  return slices.length === 0 ? null : slices.flatMap((slice) => listAt(slice, "endpoints"));
}

export const hasReadyEndpoint = (snapshot: Snapshot, service: KubeObject): boolean =>
  serviceEndpoints(snapshot, service)?.some((endpoint) => at(endpoint, "conditions", "ready") !== false) === true;

/** Returns the ingress and the workloads behind these services, so that their diagnoses show the ingress's problems. */
export function reachedBy(
  snapshot: Snapshot,
  ingress: KubeObject,
  names = ingressServiceNames(ingress),
): readonly ObjectName[] {
  const { namespace } = nameOf(ingress);
  const services = names
    .map((name) => snapshot.get({ kind: "Service", namespace, name }))
    .filter((one) => one !== undefined);
  const workloads = services.flatMap((service) => workloadsBehind(snapshot, service)).map(nameOf);
  const unique = new Map(workloads.map((workload) => [`${workload.kind} ${workload.name}`, workload]));
  return [nameOf(ingress), ...[...unique.values()].toSorted((a, b) => (a.name < b.name ? -1 : 1))];
}

export const portsIn = (pod: KubeObject): readonly Json[] =>
  listContainers(pod.spec, "app-first").flatMap((one) => listAt(one, "ports"));

export interface Port {
  /** 0 for a name that no container has. */
  readonly number: number;
  readonly name: string;
  readonly protocol: string;
}

export const portProtocol = (port: Json | undefined): string => textAt(port, "protocol") || "TCP";

/** The number and the name under which a container listens to a service's port. */
export function targetPort(pod: KubeObject, port: Json): Port {
  const target = at(port, "targetPort") ?? at(port, "port");
  const declared = portsIn(pod).find((one) => [at(one, "name"), at(one, "containerPort")].includes(target));
  const number = typeof target === "number" ? target : numberAt(declared, 0, "containerPort");
  return { number, name: textAt(declared, "name"), protocol: portProtocol(port) };
}

/** The ingresses and routes that lead to a service. */
export const findEntrances = (snapshot: Snapshot, service: KubeObject): readonly ObjectName[] =>
  snapshot.dependents(nameOf(service)).filter(({ kind }) => kind === "Ingress" || kind.endsWith("Route"));

/** The workloads that a service leads to, by their pods or their templates. */
export function workloadsBehind(snapshot: Snapshot, service: KubeObject): readonly KubeObject[] {
  const meant = namespaceWorkloads(snapshot, service).filter((one) => selects(service, templateLabels(one)));
  return [...new Set([...podsBehind(snapshot, service).map(snapshot.workload), ...meant])];
}
