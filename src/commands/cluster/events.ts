// `events`: shows Kubernetes events, warnings first.

import { mapInSlices } from "../../core/async/event-loop.ts";
import { message, type Part } from "../../core/messages/message.ts";
import { formatAsked, withGapsFirst, withPeriod } from "../../core/messages/partial-period.ts";
import type { Printed } from "../../core/messages/printed-text.ts";
import type { Clusters } from "../../core/ports/clusters.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { redact } from "../../core/secrets/secrets.ts";
import { plural } from "../../core/text/plural.ts";
import { hourMs } from "../../core/time/duration.ts";
import { type Period, readPeriod } from "../../core/time/period.ts";
import { defineRead } from "../../core/verbs/action.ts";
import { onOff, scope, type Target } from "../../core/verbs/params.ts";
import { periodFlags } from "../../core/verbs/period-flags.ts";
import { clusterFor } from "../../kubernetes/live/cluster-scope.ts";
import { requireCluster } from "../../kubernetes/live/live.ts";
import { tableLines } from "./get/tables.ts";
import { type Events, eventList, eventParts, eventTable, formatSeen, listEvents } from "./workloads/events.ts";

interface Facts {
  readonly printed: Printed | null;
  readonly events: Events;
  readonly where: string;
  readonly period: Period;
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
    ...periodFlags({ note: "Kubernetes keeps an hour", example: "events checkout --since 30m" }),
    warnings: onOff("only warnings"),
  },
  needs: ["clusters", "clock"],
  observe: async ({ clusters, clock }, args, { person, isFiltered }): Promise<Facts | Refusal> => {
    const period = readPeriod(args, { now: clock.now(), zone: person.zone });
    if (isRefusal(period)) return period;
    const place = resolvePlace(clusters, args.target);
    if (isRefusal(place)) return place;
    const found = await listEvents(place.cluster, {
      namespace: place.namespace,
      warningsOnly: args.warnings,
      ...(place.involved === undefined ? {} : { involved: place.involved, withOwned: true }),
    });
    if (isRefusal(found)) return found;
    const { fromMs, untilMs, now } = period;
    const lines = found.lines.filter(({ at, firstAt }) => at >= fromMs && (untilMs >= now || firstAt < untilMs));
    return {
      events: { ...found, lines },
      where: place.where,
      printed: isFiltered ? await printEvents(lines, place, now) : null,
      period,
      gaps: (args.since ?? args.until) === undefined ? [] : coverageGaps(found, period),
    };
  },
  answer: ({ events: { lines, remaining }, where, period, gaps, printed }, args, { isForProgram, isFiltered }) => {
    const subject = `${plural(lines.length, args.warnings ? "warning" : "event")} for ${where}`;
    if (lines.length === 0)
      return withGapsFirst(
        withPeriod(
          message(`No ${subject}.`, [
            {
              kind: "text",
              icon: "info",
              text: [`No ${subject}.${gaps.length > 0 ? "" : " Kubernetes keeps them for about an hour."}`],
            },
          ]),
          period,
        ),
        gaps,
      );
    const parts: Part[] = isFiltered ? [eventList(lines)] : [...(isForProgram ? eventTable : eventParts)(lines, true)];
    if (remaining > 0)
      parts.push({
        kind: "small",
        text: [`At least ${remaining} more. To see them, name a namespace or an object.`],
      });
    return withGapsFirst(
      withPeriod(
        { ...message(`${lines.length} ${subject}`, parts), isCut: remaining > 0, ...(printed && { printed }) },
        period,
      ),
      gaps,
    );
  },
});

/** As `kubectl events` prints them: the newest last. */
async function printEvents(
  lines: Events["lines"],
  { where, namespace }: { readonly where: string; readonly namespace: string | null },
  now: number,
): Promise<Printed> {
  const from = namespace === null ? 0 : 1;
  const columns = ["NAMESPACE", "LAST SEEN", "TYPE", "REASON", "OBJECT", "MESSAGE"].slice(from);
  const rows = await mapInSlices(
    lines.toSorted((a, b) => a.at - b.at),
    (event) => {
      const object = event.kind + event.object.slice(event.kind.length);
      return [event.namespace, formatSeen(event, now), event.type, event.reason, object, event.text]
        .slice(from)
        .map(redact);
    },
  );
  return {
    text: tableLines({ columns, rows }, { allNamespaces: false, noHeaders: false }).join("\n"),
    searched: `${lines.length} ${plural(lines.length, "event")} for ${where}`,
    notSearched: "events that Kubernetes has deleted, which it does after about an hour",
  };
}

/** The default of the API server's --event-ttl. An event older than the period proves that the server keeps enough. */
const eventTtlMs = hourMs;

function coverageGaps({ lines, remaining }: Events, period: Period): readonly string[] {
  const asked = formatAsked(period);
  const isRetained = period.now - period.fromMs <= eventTtlMs || lines.some(({ at }) => at < period.fromMs);
  return [
    ...(isRetained ? [] : [`This may not cover ${asked}: Kubernetes keeps events for about an hour.`]),
    ...(remaining > 0 ? [`This misses events of ${asked}: there are too many to read.`] : []),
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
