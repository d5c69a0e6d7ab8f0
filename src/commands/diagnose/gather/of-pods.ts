// Gathers the referenced objects, nodes and logs of unhealthy pods for a diagnosis.
import { textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import { containersOf, isFailing } from "../containers.ts";
import { keyOf, nameOf } from "../named.ts";
import { needsOf } from "../needs.ts";
import type { Gathering } from "./gathering.ts";

/** Pods of one workload fail alike, so only this many of them are inspected. */
const maxPodsPerOwner = 3;
const maxNodes = 10;

export async function gatherPodFacts(gathering: Gathering, pods: readonly KubeObject[], now: number): Promise<void> {
  const unwell = pods.filter((pod) => containersOf(pod).some((one) => !one.isReady || isFailing(one, now)));
  const chosen = [...Map.groupBy(unwell, ownerOf).values()].flatMap((alike) => alike.slice(0, maxPodsPerOwner));
  const named = new Map(chosen.flatMap(needsOf).map((one) => [keyOf(one), one]));
  const nodes = [...new Set(pods.map((pod) => textAt(pod, "spec", "nodeName")))].filter((name) => name !== "");
  await Promise.all([
    ...[...named.values()].map((one) => gathering.read(one)),
    ...nodes.slice(0, maxNodes).map((name) => gathering.read({ kind: "Node", namespace: "", name })),
    ...chosen.flatMap((pod) =>
      containersOf(pod)
        .filter((one) => isFailing(one, now) && (one.end !== null || one.restarts > 0))
        .map((one) => gathering.log(nameOf(pod), one.name, one.restarts > 0)),
    ),
  ]);
}

const ownerOf = (pod: KubeObject): string => textAt(pod, "metadata", "ownerReferences", 0, "uid");
