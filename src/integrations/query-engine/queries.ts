// `queries`: lists the longest running and longest queued queries, without the values in their text.

import { isRefusal } from "../../core/refusal.ts";
import { flag, parsedFlag, withExample } from "../../core/verbs/params.ts";
import { readDuration } from "../../core/verbs/read-args.ts";
import { queriesMessage } from "./render.ts";
import { system } from "./system.ts";

export const queries = system.read({
  name: "queries",
  usableBy: ["runbooks", "schedules"],
  shows: [],
  summary: "Slow and queued queries of Trino or Presto",
  examples: ["queries", "queries --over 10m", "queries --user dashboards"],
  params: {
    over: parsedFlag(
      { usage: "DURATION", summary: "only those that were submitted longer ago" },
      withExample("queries --over 10m", readDuration),
    ),
    user: flag({ usage: "USER", summary: "only those of this user of the engine" }),
  },
  observe: async (coordinator) => {
    const all = await coordinator.active();
    return isRefusal(all) ? all : { all, product: coordinator.product, cluster: coordinator.workers.name };
  },
  answer: ({ all, ...engine }, { over = 0, user }, { name: instance }, { isFiltered = false }) => {
    const matching = all.filter(
      (query) => query.elapsedMs >= over && (user === undefined || query.user.toLowerCase() === user.toLowerCase()),
    );
    return queriesMessage(matching, { ...engine, instance, isFiltered, leftOut: all.length - matching.length });
  },
});
