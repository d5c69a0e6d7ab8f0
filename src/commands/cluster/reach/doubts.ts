// Names what may block or allow a connection besides Kubernetes' own NetworkPolicies: a plugin's policies, and a mesh.
import { type JsonObject, mapAt, textAt } from "../../../core/json/json.ts";
import { listContainers } from "../../../core/kube/containers.ts";
import type { Kind, KubeObject } from "../../../core/kube/kube.ts";
import type { Doubt } from "./report.ts";

const policyOwners: readonly (readonly [name: string, group: RegExp])[] = [
  ["Cilium's policies", /^cilium\.io$/],
  ["Calico's policies", /^(?:crd\.)?projectcalico\.org$/],
  ["Antrea's policies", /^crd\.antrea\.io$/],
  ["AdminNetworkPolicies or ClusterNetworkPolicies", /^policy\.networking\.k8s\.io$/],
  ["the cloud's own network policies", /^networking\.(?:gke\.io|k8s\.aws)$/],
];

/** Discovery shows the kinds, so this needs no right to read their objects. */
export function findPluginDoubts(kinds: readonly Kind[]): readonly Doubt[] {
  const groups = kinds.filter(({ kind }) => kind.endsWith("NetworkPolicy")).map(({ group }) => group);
  const names = policyOwners.filter(([, pattern]) => groups.some((group) => pattern.test(group))).map(([name]) => name);
  const message = `This cluster can have ${names.join(" and ")}, which may block or allow it.`;
  return names.length === 0 ? [] : [{ message, mayAllow: true }];
}

const meshesBySidecar: ReadonlyMap<string, string> = new Map([
  ["istio-proxy", "Istio"],
  ["linkerd-proxy", "Linkerd"],
  ["kuma-sidecar", "Kuma"],
  ["consul-dataplane", "Consul"],
]);

export function findMeshDoubts(
  ends: readonly { pod: KubeObject; namespaceLabels: JsonObject | null }[],
): readonly Doubt[] {
  const messages = ends.flatMap(({ pod, namespaceLabels }) => findMesh(pod, namespaceLabels ?? {}) ?? []);
  return [...new Set(messages)].map((message) => ({ message }));
}

function findMesh(pod: KubeObject, namespaceLabels: JsonObject): string | null {
  const labels = { ...namespaceLabels, ...mapAt(pod, "metadata", "labels") };
  if (labels["istio.io/dataplane-mode"] === "ambient")
    return "Istio's ambient mesh has rules of its own, and NetworkPolicies must also allow its port 15008.";
  const sidecar = listContainers(pod.spec, "app-first")
    .map((container) => meshesBySidecar.get(textAt(container, "name")))
    .find((name) => name !== undefined);
  // A template has no sidecar yet.
  const isInjected = textAt(pod, "metadata", "uid") === "" && labels["istio-injection"] === "enabled";
  const mesh = sidecar ?? (isInjected ? "Istio" : undefined);
  return mesh === undefined ? null : `A sidecar of ${mesh} may block or redirect it by the mesh's own rules.`;
}
