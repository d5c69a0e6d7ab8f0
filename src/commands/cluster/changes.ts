// `changes`: shows recent changes to a workload, namespace, node or cluster, newest first.

import { recentChangesRetentionMs } from "../../core/ports/recent-changes.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { hourMs } from "../../core/time/duration.ts";
import { defineRead } from "../../core/verbs/action.ts";
import { flagOf, readDuration, scope, withExample } from "../../core/verbs/params.ts";
import { listBotChanges } from "./changes/bot-changes.ts";
import { withPastImages } from "./changes/past-images.ts";
import { type Facts, render } from "./changes/render.ts";
import { changesScopeOf } from "./changes/scope.ts";

const defaultSinceMs = 2 * hourMs;
const since = { usage: "DURATION", summary: "how far back: 2h by default, 24h at most" };

export const changes = defineRead({
  name: "changes",
  usableBy: ["agents", "runbooks", "schedules"],
  shows: ["history"],
  summary: "Show what changed recently",
  examples: ["changes checkout", "changes shop --since 6h", "changes production:", "changes node/node-1"],
  params: {
    target: scope({ otherwise: ["nodes"], summary: "a workload, a namespace, a node or a cluster" }),
    since: flagOf(since, withExample("changes shop --since 2h", readDuration)),
  },
  needs: ["clusters", "requests", "clock"],
  observe: async ({ clusters, requests, clock }, args, { person }): Promise<Facts | Refusal> => {
    const place = await changesScopeOf(clusters, args.target);
    if (isRefusal(place)) return place;
    const { cluster, namespace, about, where } = place;
    const until = clock.now();
    const query = {
      since: until - Math.min(args.since ?? defaultSinceMs, recentChangesRetentionMs),
      namespace,
      ...(about === null ? {} : { about }),
    };
    const [seen, own] = await Promise.all([
      cluster.changes(query),
      listBotChanges({ requests, cluster }, query, { kind: "person", person, role: null }),
    ]);
    if (isRefusal(seen)) return seen;
    const named = await withPastImages(clusters, cluster, seen.changes);
    return { where, since: query.since, until, seen: { ...seen, changes: named }, own, isWide: namespace === null };
  },
  answer: (facts, _args, { isForProgram }) => render(facts, isForProgram),
});
