// Polls a drained node until its evicted pods are gone, and reports pods that arrived before the cordon.

import { poll } from "../../core/async/poll.ts";
import { textAt } from "../../core/kube/fields.ts";
import type { KubeObject } from "../../core/kube/kube.ts";
import type { Clock } from "../../core/ports/clock.ts";
import type { Cluster, GoalOutcome, Progress } from "../../core/ports/clusters.ts";
import type { Ports } from "../../core/ports/index.ts";
import { objectChanges, type Plan } from "../../core/records/plan.ts";
import { isRefusal } from "../../core/refusal.ts";
import { counted } from "../../core/text/plural.ts";
import { classifyForDrain } from "../../kubernetes/drain.ts";
import { nameCheck } from "../affected/may-name.ts";
import { objectCheck } from "../affected/places.ts";
import type { ExecutionContext } from "../handling.ts";

const intervalMs = 2_000;

interface DrainWatch {
  readonly node: string;
  readonly mayName: ReturnType<Ports["nameCheck"]>;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly progress: (step: Progress) => void;
}

/** Nothing is named for a requester who is no longer known. */
export function requesterNameCheck({ deps, clusters, requester }: ExecutionContext): DrainWatch["mayName"] {
  return isRefusal(requester) ? () => false : objectCheck(clusters, nameCheck(deps, requester));
}

/** Compares uids, so that a new pod with the same name is not mistaken for the old one. */
export async function watchDrain(
  cluster: Cluster,
  plan: Plan,
  { node, mayName, clock, signal, progress }: DrainWatch,
): Promise<GoalOutcome> {
  const evicted = new Set(
    objectChanges(plan.changes).flatMap(({ object, operation }) => (operation === "delete" ? [object.uid] : [])),
  );
  const kind = await cluster.kindOfManifest("v1", "Pod");
  if (isRefusal(kind)) return { kind: "aborted", message: kind.message };

  const formatPods = (pods: readonly { readonly pod: KubeObject }[]): string => {
    const names = pods.flatMap(({ pod }) => {
      const read = (field: "namespace" | "name" | "uid"): string => textAt(pod, "metadata", field);
      const ref = {
        cluster: cluster.info.name,
        kind,
        namespace: read("namespace"),
        name: read("name"),
        uid: read("uid"),
      };
      return mayName(ref, pod) ? `${ref.namespace}/${ref.name}` : [];
    });
    return formatNames(names, pods.length);
  };

  let last = `Waiting for the pods of ${node} to end...`;
  const outcome = await poll<GoalOutcome>({ clock, signal, intervalMs }, async () => {
    const listed = await cluster.list({ kind, namespace: null, fieldSelector: `spec.nodeName=${node}`, limit: 2_000 });
    if (isRefusal(listed) && listed.code !== "cluster-unreachable") return { kind: "aborted", message: listed.message };
    if (!isRefusal(listed)) {
      const pods = listed.items.map((pod) => ({
        pod,
        uid: textAt(pod, "metadata", "uid"),
        fate: classifyForDrain(pod, () => true),
      }));
      const left = pods.filter(({ uid, fate }) => evicted.has(uid) || fate.kind === "leaving");
      const arrived = pods.filter(({ uid, fate }) => !evicted.has(uid) && fate.kind === "evicted");
      if (left.length === 0) {
        const gone = `${node} is drained: ${counted(evicted.size, "pod is", "pods are")} gone.`;
        if (arrived.length === 0) return { kind: "reached", message: gone };
        const message = `${gone} Pods that came since the approval were not evicted: ${formatPods(arrived)}.`;
        return { kind: "reached", message };
      }
      const total = Math.max(evicted.size, left.length);
      last = `${left.length} of ${total} pods are still ending on ${node}: ${formatPods(left)}`;
      progress({ done: total - left.length, total, message: last });
    }
    return null;
  });
  return outcome ?? { kind: "aborted", message: `${last}.` };
}

const namesShown = 5;

/** `total` also counts the pods that the requester may not read. */
function formatNames(names: readonly string[], total: number): string {
  const shown = names.slice(0, namesShown);
  if (shown.length === 0) return `${total} that the requester may not read`;
  return `${shown.join(", ")}${total > shown.length ? ` and ${total - shown.length} more` : ""}`;
}
