// Reads the CPU and memory use of pods and nodes from the metrics API.
import { listAt, textAt } from "../../core/json/json.ts";
import type { Selectors, Usage } from "../../core/ports/clusters.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { cpuMillicores, parseBytes } from "../../kubernetes/quantity.ts";
import type { Api } from "./api.ts";

/** Reads metrics.k8s.io/v1beta1: pods by container, and nodes as a whole. Refuses with `no-metrics` if the API is missing. */
export async function usage(
  api: Api,
  resource: "pods" | "nodes",
  namespace: string | null,
  only: Selectors = {},
): Promise<readonly Usage[] | Refusal> {
  const place = resource === "pods" && namespace !== null ? `/namespaces/${encodeURIComponent(namespace)}` : "";
  const body = await api.get(`/apis/metrics.k8s.io/v1beta1${place}/${resource}`, only);
  if (isRefusal(body) && body.code !== "cluster-unreachable") return body;
  if (isRefusal(body) || body === null) {
    return refuse(
      "no-metrics",
      `The metrics API of cluster ${api.cluster} is missing or does not answer.`,
      "The cluster's admin must install or check metrics-server.",
    );
  }
  return listAt(body, "items").flatMap((item) => {
    const name = textAt(item, "metadata", "name");
    const place = textAt(item, "metadata", "namespace");
    const parts = resource === "pods" ? listAt(item, "containers") : [item];
    return parts.map((part) => ({
      namespace: place === "" ? null : place,
      name,
      container: resource === "pods" ? textAt(part, "name") : null,
      cpuMillicores: cpuMillicores(textAt(part, "usage", "cpu")),
      memoryBytes: parseBytes(textAt(part, "usage", "memory")),
    }));
  });
}
