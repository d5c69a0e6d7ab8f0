// Judges the callers' egress and the backends' ingress, and adds up what both block.
import type { KubeObject } from "../../../core/kube/kube.ts";
import type { Backends } from "./backends.ts";
import { isBlocked, isOnOneNode, judgeConnections, readNamespaceFacts, type Side } from "./connections.ts";
import { findMeshDoubts } from "./doubts.ts";
import { explainDirection } from "./explain.ts";
import { objectNamespace, type Reader } from "./reader.ts";
import { type Doubt, type Step, step } from "./report.ts";

export async function judgePolicies(
  reader: Reader,
  callers: Side<KubeObject>,
  { backends, port, isNodeLocal = false }: Backends,
): Promise<{ readonly steps: readonly Step[]; readonly doubts: readonly Doubt[] }> {
  if (backends.length === 0) return { steps: [], doubts: [] };
  const namespace = objectNamespace(backends[0]?.pod ?? null);
  const facts =
    namespace === ""
      ? { policies: [], labels: null }
      : namespace === reader.from.namespace
        ? callers
        : await readNamespaceFacts(reader, namespace);
  const all = judgeConnections(callers, { ...facts, ends: backends });
  const connections = isNodeLocal ? all.filter(isOnOneNode) : all;
  const steps = (["Egress", "Ingress"] as const).flatMap(
    (direction) => explainDirection(connections, direction, Number(port?.port)) ?? [],
  );
  // Egress may block some connections, and ingress all the others.
  const isAllBlocked = connections.every(isBlocked) && steps.every(({ verdict }) => verdict === "some");
  const stranded = callers.ends.length - new Set(connections.map(({ caller }) => caller)).size;
  const sentence = `The Service has internalTrafficPolicy Local, and ${stranded} of ${callers.ends.length} callers have no endpoint on their node.`;
  const doubts = findMeshDoubts([
    ...callers.ends.map((pod) => ({ pod, namespaceLabels: callers.labels })),
    ...backends.flatMap(({ pod }) => (pod === null ? [] : [{ pod, namespaceLabels: facts.labels }])),
  ]);
  const message = "The labels of a namespace could not be read. They may put its pods into a mesh.";
  const hasUnreadLabels = callers.labels === null || (namespace !== "" && facts.labels === null);
  return {
    steps: [
      ...(stranded === 0 ? [] : [step("Endpoints", connections.length === 0 ? "no" : "some", sentence)]),
      ...steps.map((item): Step => (isAllBlocked ? { ...item, verdict: "no" } : item)),
    ],
    doubts: hasUnreadLabels ? [...doubts, { message }] : doubts,
  };
}
