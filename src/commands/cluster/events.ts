// `events`: shows Kubernetes events, warnings first.

import { message, type Part } from "../../core/messages/message.ts";
import { withGapsFirst } from "../../core/messages/partial-period.ts";
import type { Clusters } from "../../core/ports/clusters.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { plural } from "../../core/text/plural.ts";
import { formatDuration, hourMs } from "../../core/time/duration.ts";
import { defineRead } from "../../core/verbs/action.ts";
import { onOff, parsedFlag, scope, type Target, withExample } from "../../core/verbs/params.ts";
import { readDuration } from "../../core/verbs/read-args.ts";
import { clusterFor } from "../../kubernetes/live/cluster-scope.ts";
import { requireCluster } from "../../kubernetes/live/live.ts";
import { type Events, eventList, eventParts, eventTable, listEvents } from "./workloads/events.ts";

const since = { usage: "DURATION", summary: "how far back, for example 15m; Kubernetes keeps an hour" };

interface Facts {
  readonly events: Events;
  readonly where: string;
  /** The reasons why the answer covers less than the requested period. */
  readonly gaps: readonly string[];
}

export const events = defineRead({
  name: "events",
  usableBy: ["agents", "runbooks", "schedules"],
  shows: [],
  summary: "Show recent Kubernetes events",
  examples: ["events checkout", "events shop --warnings", "events production: --since 15m"],
  params: {
    target: scope({ otherwise: ["nodes", "pods"], summary: "a cluster, a namespace or an object" }),
    since: parsedFlag(since, withExample("events checkout --since 30m", readDuration)),
    warnings: onOff("only warnings"),
  },
  needs: ["clusters", "clock"],
  observe: async ({ clusters, clock }, args): Promise<Facts | Refusal> => {
    const place = resolvePlace(clusters, args.target);
    if (isRefusal(place)) return place;
    const found = await listEvents(place.cluster, {
      namespace: place.namespace,
      warningsOnly: args.warnings,
      ...(place.involved === undefined ? {} : { involved: place.involved, withOwned: true }),
    });
    if (isRefusal(found)) return found;
    const from = args.since === undefined ? 0 : clock.now() - args.since;
    const lines = found.lines.filter((event) => event.at >= from);
    return {
      events: { ...found, lines },
      where: place.where,
      gaps: coverageGaps(found, { from, askedMs: args.since }),
    };
  },
  answer: ({ events: { lines, remaining }, where, gaps }, args, { isForProgram, isFiltered }) => {
    const subject = `${plural(lines.length, args.warnings ? "warning" : "event")} for ${where}`;
    if (lines.length === 0)
      return withGapsFirst(
        message(`No ${subject}.`, [
          {
            kind: "text",
            icon: "info",
            text: [`No ${subject}.${gaps.length > 0 ? "" : " Kubernetes keeps them for about an hour."}`],
          },
        ]),
        gaps,
      );
    const parts: Part[] = isFiltered ? [eventList(lines)] : [...(isForProgram ? eventTable : eventParts)(lines, true)];
    if (remaining > 0)
      parts.push({
        kind: "small",
        text: [`At least ${remaining} more. To see them, name a namespace or an object.`],
      });
    return withGapsFirst({ ...message(`${lines.length} ${subject}`, parts), isCut: remaining > 0 }, gaps);
  },
});

/** The default of the API server's --event-ttl. An event older than the period proves that the server keeps enough. */
const eventTtlMs = hourMs;

function coverageGaps(
  { lines, remaining }: Events,
  { from, askedMs }: { readonly from: number; readonly askedMs: number | undefined },
): readonly string[] {
  if (askedMs === undefined) return [];
  const period = `the ${formatDuration(askedMs)} asked for`;
  const isRetained = askedMs <= eventTtlMs || lines.some(({ at }) => at < from);
  return [
    ...(isRetained ? [] : [`This may not cover ${period}: Kubernetes keeps events for about an hour.`]),
    ...(remaining > 0 ? [`This misses events of ${period}: there are too many to read.`] : []),
  ];
}

function resolvePlace(clusters: Clusters, target: Target) {
  switch (target.kind) {
    case "object": {
      const cluster = requireCluster(clusters, target.object.cluster);
      return isRefusal(cluster)
        ? cluster
        : { cluster, namespace: target.object.namespace, involved: target.object, where: target.object.name };
    }
    case "namespace": {
      const cluster = requireCluster(clusters, target.cluster);
      return isRefusal(cluster)
        ? cluster
        : { cluster, namespace: target.namespace, involved: undefined, where: `${target.cluster}:${target.namespace}` };
    }
    case "cluster":
    case "everything": {
      const cluster = clusterFor(clusters, target.kind === "cluster" ? target.cluster : undefined);
      return isRefusal(cluster) ? cluster : { cluster, namespace: null, involved: undefined, where: cluster.info.name };
    }
  }
}
