// Counts the other schedulable nodes, and builds the notes and risks for a cordon or a drain.
import { textAt } from "../../../core/json/json.ts";
import type { RiskFact } from "../../../core/policy/risk.ts";
import type { Cluster } from "../../../core/ports/clusters.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import { counted } from "../../../core/text/plural.ts";
import type { Live } from "../../../kubernetes/live/live.ts";
import { takesPods } from "../../../kubernetes/nodes.ts";

/** Counts the other nodes that accept new pods. */
export async function countOtherSchedulableNodes(cluster: Cluster, { ref }: Live): Promise<number | Refusal> {
  const nodes = await cluster.list({ kind: ref.kind, namespace: null, limit: 500 });
  if (isRefusal(nodes)) return nodes;
  return nodes.items.filter((node) => textAt(node, "metadata", "name") !== ref.name).filter(takesPods).length;
}

export function otherNodesNotes(otherNodeCount: number): readonly string[] {
  return otherNodeCount === 0
    ? []
    : [`${counted(otherNodeCount, "other node accepts", "other nodes accept")} new pods.`];
}

export function noNodesLeftRisks(otherNodeCount: number, object: string): readonly RiskFact[] {
  const message = "No other node accepts new pods, so restarted pods will stay pending.";
  return otherNodeCount > 0 ? [] : [{ kind: "no-nodes-left", level: "high", says: message, object }];
}
