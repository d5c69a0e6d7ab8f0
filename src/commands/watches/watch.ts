// `watch`: subscribes a channel to a namespace, a workload or a label, or notifies one person when something is healthy.

import { examplePart } from "../../core/hint.ts";
import type { JsonObject } from "../../core/json/json.ts";
import { resourceName } from "../../core/kube/kube.ts";
import { parseLabelSelector } from "../../core/kube/label-selector.ts";
import type { Clusters } from "../../core/ports/clusters.ts";
import { readTopics, type WatchScope, watchableKinds } from "../../core/records/watch.ts";
import { isRefusal, type Refusal, refuse, withWrongValue } from "../../core/refusal.ts";
import { dayMs, hourMs, minuteMs } from "../../core/time/duration.ts";
import { defineOwn } from "../../core/verbs/action.ts";
import { parsedFlag, parsedListFlag, scope, type Target, withKeyword } from "../../core/verbs/params.ts";
import { readDuration } from "../../core/verbs/read-args.ts";
import { parseClusterNames } from "../../core/verbs/several-clusters.ts";
import { requireCluster } from "../../kubernetes/live/live.ts";

const defaultWaitMs = 4 * hourMs;
const maxForMs = 30 * dayMs;
const resources: readonly string[] = watchableKinds.map(({ resource }) => resource);

export const watch = defineOwn({
  name: "watch",
  stops: false,
  summary: "Post problems, releases, failed jobs, alerts and outside changes to this channel",
  examples: [
    "watch shop",
    "watch checkout until healthy",
    "watch shop --topics problems,releases",
    "watch --selector team=payments",
    "watch shop --cluster all",
  ],
  params: {
    target: scope({
      kinds: resources.slice(0, 3),
      otherwise: resources.slice(3),
      isInSeveralClusters: true,
      summary: "a namespace, a workload, a CronJob or a cluster",
    }),
    until: withKeyword("until", parsedFlag({ usage: "healthy", summary: "tell only you, once" }, readCondition)),
    topics: {
      ...parsedListFlag(
        { usage: "TOPICS", summary: "of problems, releases, jobs, alerts and outside-changes; all if left out" },
        readTopics,
      ),
      takesLeftOver: true,
    },
    selector: parsedListFlag({ usage: "SELECTOR", summary: "only what has these labels" }, parseLabelSelector),
    cluster: {
      ...parsedListFlag({ usage: "CLUSTERS", summary: "one or several, or all" }, (text) => text),
      isTypedOnly: true,
    },
    for: withKeyword("for", parsedFlag({ usage: "DURATION", summary: "when it ends by itself" }, readLength)),
  },
  needs: ["clusters", "watches"],
  async run({ clusters, watches }, { target, until, topics, selector, cluster, for: forMs }, { channelId }) {
    if (target.kind === "everything" && selector === undefined && cluster === undefined)
      return refuse("missing-argument", "watch needs a namespace, a workload or a label.", examplePart("watch shop"));
    const scopes = await resolveScopes(clusters, target, { cluster, selector });
    if (isRefusal(scopes)) return scopes;
    if (until === undefined) return watches.begin({ channelId, scopes, topics: topics ?? null, forMs: forMs ?? null });
    if (topics === undefined && selector === undefined && scopes[0]?.workload?.kind !== "CronJob")
      return watches.untilHealthy(scopes, forMs ?? defaultWaitMs);
    return refuse(
      "bad-argument",
      "“until healthy” takes a workload or a namespace, and no topics or labels.",
      examplePart("watch checkout until healthy"),
    );
  },
});

function readCondition(text: string): "healthy" | Refusal {
  if (/^(?:healthy|ready|green|up|ok|fixed|recovered)$/i.test(text)) return "healthy";
  return refuse("bad-argument", `A watch can't wait until “${text}”.`, "Write “until healthy”, or a length: “for 2h”.");
}

function readLength(text: string): number | Refusal {
  const ms = readDuration(text);
  if (isRefusal(ms) || (ms >= minuteMs && ms <= maxForMs)) return ms;
  return refuse("bad-argument", `A watch that ends by itself lasts from 1m to 30d, not “${text}”.`, "For example 2h.");
}

interface ScopeFilters {
  readonly cluster: string | undefined;
  readonly selector: JsonObject | undefined;
}

/** With `--cluster all`, clusters that lack the target are left out. A cluster that was named must have it. */
async function resolveScopes(
  clusters: Clusters,
  target: Target,
  { cluster: clusterArg, selector }: ScopeFilters,
): Promise<readonly WatchScope[] | Refusal> {
  const object = target.kind === "object" ? target.object : null;
  const targetCluster = object?.cluster ?? ("cluster" in target ? target.cluster : null);
  const namespace = target.kind === "namespace" ? target.namespace : (object?.namespace ?? null);
  const all = clusters.all().map(({ name }) => name);
  const names =
    clusterArg === undefined ? (targetCluster === null ? all : [targetCluster]) : parseClusterNames(clusterArg, all);
  if (targetCluster !== null && !names.includes(targetCluster))
    return refuse(
      "bad-argument",
      `The target is in ${targetCluster}, which --cluster does not name.`,
      "Name the clusters once.",
    );
  const scopes: WatchScope[] = [];
  for (const name of names) {
    const cluster = requireCluster(clusters, name);
    if (isRefusal(cluster)) return cluster;
    if (name !== targetCluster && namespace !== null) {
      const candidates =
        object === null
          ? await cluster.namespaces()
          : await cluster.find({ namespace, name: object.name }, [resourceName(object)]);
      if (isRefusal(candidates)) return candidates;
      const targetName = object?.name ?? namespace;
      const hasTarget = candidates.some((entry) => (typeof entry === "string" ? entry : entry.name) === targetName);
      if (!hasTarget && clusterArg?.toLowerCase() === "all") continue;
      if (!hasTarget)
        return withWrongValue(
          targetName,
          refuse("no-such-target", `The cluster ${name} has no “${targetName}”.`, "Leave that cluster out."),
        );
    }
    const workload = object && { workload: { kind: object.kind.kind, name: object.name } };
    scopes.push({ cluster: name, namespace, ...workload, ...(selector && { selector }) });
  }
  return scopes;
}
