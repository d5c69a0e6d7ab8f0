// Estimates the cost of a workload's pods from their resource requests.

import { type Cost, costOfPods, type Prices, type RequestedResources } from "../../../core/config/prices.ts";
import { type Json, type JsonObject, listAt, mapAt } from "../../../core/json/json.ts";
import { podRequestTotal } from "../../../kubernetes/pod-requests.ts";

const gpuResources = ["nvidia.com/gpu", "amd.com/gpu"];

export function requestedByPod(workload: JsonObject): RequestedResources {
  const spec = mapAt(workload, "spec", "template", "spec");
  const [containers = [], initContainers = []] = ["containers", "initContainers"].map((key) =>
    listAt(spec, key).map(withLimitsAsRequests),
  );
  const requested = (resource: string) => podRequestTotal({ spec: { ...spec, containers, initContainers } }, resource);
  return {
    cores: requested("cpu"),
    memoryBytes: requested("memory"),
    gpus: gpuResources.reduce((sum, resource) => sum + requested(resource), 0),
  };
}

/** Missing requests default to the limits. The API server does this to a pod, but not to its template. */
function withLimitsAsRequests(container: Json): JsonObject {
  const requests = { ...mapAt(container, "resources", "limits"), ...mapAt(container, "resources", "requests") };
  return { ...mapAt(container), resources: { requests } };
}

export const workloadCost = (workload: JsonObject, sizes: readonly number[], prices: Prices | null): Cost | string =>
  costOfPods(requestedByPod(workload), sizes, prices);
