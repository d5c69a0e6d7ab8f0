// `changes`: shows recent changes to a workload, namespace, node or cluster, newest first.

import { recentChangesRetentionMs } from "../../core/ports/recent-changes.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { hourMs } from "../../core/time/duration.ts";
import { readPeriod } from "../../core/time/period.ts";
import { defineRead } from "../../core/verbs/action.ts";
import { scope } from "../../core/verbs/params.ts";
import { formatPeriodFlags, periodFlags } from "../../core/verbs/period-flags.ts";
import { listBotChanges } from "./changes/bot-changes.ts";
import { completeSince } from "./changes/coverage.ts";
import type { Facts } from "./changes/facts.ts";
import { withPastImages } from "./changes/past-images.ts";
import { pastReleases } from "./changes/past-releases.ts";
import { render } from "./changes/render.ts";
import { resolveChangesScope } from "./changes/scope.ts";

const defaultSinceMs = 2 * hourMs;

export const changes = defineRead({
  name: "changes",
  usableBy: ["agents", "runbooks", "schedules"],
  shows: ["history"],
  summary: "Show what changed recently",
  examples: ["changes checkout", "changes shop --since 6h", "changes production:", "changes node/node-1"],
  params: {
    target: scope({ otherwise: ["nodes"], summary: "a workload, a namespace, a node or a cluster" }),
    ...periodFlags({
      note: "2h by default; beyond 24h, only releases and requests",
      example: "changes shop --since 2h",
    }),
  },
  needs: ["clusters", "requests", "clock"],
  observe: async ({ clusters, requests, clock }, args, { person }): Promise<Facts | Refusal> => {
    const place = await resolveChangesScope(clusters, args.target);
    if (isRefusal(place)) return place;
    const { cluster, namespace, about, where } = place;
    const now = clock.now();
    const period = readPeriod(args, { now, zone: person.zone }, { defaultMs: defaultSinceMs });
    if (isRefusal(period)) return period;
    const isBeforeEnd = (ms: number): boolean => period.untilMs >= now || ms < period.untilMs;
    const query = { since: period.fromMs, namespace, ...(about === null ? {} : { about }) };
    const [seen, own] = await Promise.all([
      cluster.changes({ ...query, since: Math.max(query.since, now - recentChangesRetentionMs) }),
      listBotChanges({ requests, cluster }, query, { kind: "person", person, role: null }),
    ]);
    if (isRefusal(seen)) return seen;
    const changesWithImages = await withPastImages(clusters, cluster, seen.changes);
    const releaseQuery = {
      since: query.since,
      until: Math.min(period.untilMs, completeSince(seen, now)),
      seen: changesWithImages,
      own: own.requests,
    };
    const object = args.target.kind === "object" ? args.target.object : null;
    const olderReleases =
      object === null || releaseQuery.until <= releaseQuery.since
        ? null
        : await pastReleases(clusters, object, releaseQuery);
    return {
      where,
      period,
      periodFlags: formatPeriodFlags({
        since: args.since ?? (args.until === undefined ? defaultSinceMs : undefined),
        until: args.until,
      }),
      isTyped: (args.since ?? args.until) !== undefined,
      seen: {
        ...seen,
        changes: [...changesWithImages.filter(({ firstAt }) => isBeforeEnd(firstAt)), ...(olderReleases ?? [])],
      },
      own: { ...own, requests: own.requests.filter(({ at }) => isBeforeEnd(at)) },
      isWide: namespace === null,
      hasRevisions: olderReleases !== null,
      auditFilter: object?.name ?? namespace ?? "",
    };
  },
  answer: (facts, _args, { isForProgram, isFiltered }) => render(facts, isForProgram || isFiltered),
});
