// `capacity`: shows the room on the nodes, whether the largest one could be lost, and what runs out when.

import { retypePart } from "../../core/hint.ts";
import { fullName } from "../../core/kube/kube.ts";
import type { Clusters } from "../../core/ports/clusters.ts";
import { isRefusal, refuse } from "../../core/refusal.ts";
import { defineRead } from "../../core/verbs/action.ts";
import type { Target } from "../../core/verbs/params.ts";
import { scope, targetCluster } from "../../core/verbs/params.ts";
import { clusterFor, scopeIn } from "../../kubernetes/live/cluster-scope.ts";

function findScope(clusters: Clusters, target: Target) {
  if (target.kind === "object") {
    const message = `capacity takes a cluster or a namespace, not ${fullName(target.object)}.`;
    return refuse("wrong-kind", message, retypePart(`capacity ${target.object.cluster}:`));
  }
  const cluster = clusterFor(clusters, targetCluster(target) ?? undefined);
  if (isRefusal(cluster)) return cluster;
  const namespace = target.kind === "namespace" ? target.namespace : null;
  return { cluster, namespace, scope: scopeIn(cluster, namespace) };
}

export const capacity = defineRead({
  name: "capacity",
  usableBy: ["agents", "runbooks", "schedules"],
  shows: [],
  summary: "Show room on the nodes, and which volumes and quotas run out",
  examples: ["capacity", "capacity production:", "capacity shop"],
  params: {
    target: scope({ summary: "a cluster, or a namespace for only its volumes and quotas", isTypedOnly: true }),
  },
  needs: ["clusters", "checks", "systems", "clock"],
  looksAt: async ({ clusters }, { target }) => {
    const found = findScope(clusters, target);
    return isRefusal(found) ? found : [found.scope];
  },
  async observe(ports, { target }) {
    const found = findScope(ports.clusters, target);
    if (isRefusal(found)) return found;
    // Most bots answer this once a week, so it is loaded on first use.
    const [{ readCapacity }, { renderCapacity }] = await Promise.all([import("./read.ts"), import("./render.ts")]);
    return renderCapacity(await readCapacity(ports, found));
  },
  answer: (answer) => answer,
});
