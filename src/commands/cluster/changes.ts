// `changes`: shows recent changes to a workload, namespace, node or cluster, newest first.

import { recentChangesRetentionMs } from "../../core/ports/recent-changes.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { hourMs } from "../../core/time/duration.ts";
import { defineRead } from "../../core/verbs/action.ts";
import { parsedFlag, scope, withExample } from "../../core/verbs/params.ts";
import { readDuration } from "../../core/verbs/read-args.ts";
import { listBotChanges } from "./changes/bot-changes.ts";
import { completeSince } from "./changes/coverage.ts";
import type { Facts } from "./changes/facts.ts";
import { withPastImages } from "./changes/past-images.ts";
import { pastReleases } from "./changes/past-releases.ts";
import { render } from "./changes/render.ts";
import { resolveChangesScope } from "./changes/scope.ts";

const defaultSinceMs = 2 * hourMs;
const since = { usage: "DURATION", summary: "how far back: 2h by default; beyond 24h, only releases and requests" };

export const changes = defineRead({
  name: "changes",
  usableBy: ["agents", "runbooks", "schedules"],
  shows: ["history"],
  summary: "Show what changed recently",
  examples: ["changes checkout", "changes shop --since 6h", "changes production:", "changes node/node-1"],
  params: {
    target: scope({ otherwise: ["nodes"], summary: "a workload, a namespace, a node or a cluster" }),
    since: parsedFlag(since, withExample("changes shop --since 2h", readDuration)),
  },
  needs: ["clusters", "requests", "clock"],
  observe: async ({ clusters, requests, clock }, args, { person }): Promise<Facts | Refusal> => {
    const place = await resolveChangesScope(clusters, args.target);
    if (isRefusal(place)) return place;
    const { cluster, namespace, about, where } = place;
    const until = clock.now();
    const query = { since: until - (args.since ?? defaultSinceMs), namespace, ...(about === null ? {} : { about }) };
    const [seen, own] = await Promise.all([
      cluster.changes({ ...query, since: Math.max(query.since, until - recentChangesRetentionMs) }),
      listBotChanges({ requests, cluster }, query, { kind: "person", person, role: null }),
    ]);
    if (isRefusal(seen)) return seen;
    const changesWithImages = await withPastImages(clusters, cluster, seen.changes);
    const releaseQuery = {
      since: query.since,
      until: completeSince(seen, until),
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
      since: query.since,
      until,
      isTyped: args.since !== undefined,
      seen: { ...seen, changes: [...changesWithImages, ...(olderReleases ?? [])] },
      own,
      isWide: namespace === null,
      hasRevisions: olderReleases !== null,
      auditFilter: object?.name ?? namespace ?? "",
    };
  },
  answer: (facts, _args, { isForProgram, isFiltered }) => render(facts, isForProgram || isFiltered),
});
