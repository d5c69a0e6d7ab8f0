// Finds slow queries that pile up although no lock holds them.

import type { DatabaseSession, DatabaseState } from "../../../../core/sql/database-state.ts";
import { formatDuration } from "../../../../core/time/duration.ts";
import { type Culprit, helpfulStops, type Problem, type Thresholds } from "./problem.ts";

const maxGroups = 3;

export function judgePileUp(state: DatabaseState, limits: Thresholds): readonly Problem[] {
  const clients = state.sessions.filter(({ isHere, kind }) => isHere && kind === "client");
  const slow = clients.filter(
    (one) => one.state === "active" && one.lockWait === null && !one.awaitsStandby && one.stateMs >= limits.pileUpMs,
  );
  const groups = groupSessions(state, slow);
  const largest = groups[0]?.length ?? 0;
  if (largest < limits.sameQueries && slow.length < limits.manySessions) return [];
  const what = largest === slow.length ? "one slow query" : "slow queries";
  const ungrouped = slow.length - groups.flat().length;
  return [
    {
      kind: "pile-up",
      level: slow.length >= Math.max(limits.manySessions, clients.length / 2) ? "outage" : "warning",
      title: `${slow.length} of ${clients.length} sessions pile up on ${what}`,
      details: [
        `Each has run for at least ${formatDuration(limits.pileUpMs)}, and waits for no lock.`,
        ...(ungrouped === 0 ? [] : [`The bot did not read the queries of ${ungrouped}.`]),
      ],
      forMs: slow.reduce((longest, { stateMs }) => Math.max(longest, stateMs), 0),
      clients: slow,
      culprits: oldestOfEach(groups),
      next: "A cancelled query may be sent again, so stop or roll back what sends it. EXPLAIN shows whether it lacks an index.",
    },
  ];
}

type Groups = readonly (readonly DatabaseSession[])[];

/** By query: the largest group first, and in each the oldest session. */
export function groupSessions({ queryGroups }: DatabaseState, sessions: readonly DatabaseSession[]): Groups {
  const byPid = new Map(sessions.map((session) => [session.pid, session]));
  return queryGroups
    .map((pids) => pids.flatMap((pid) => byPid.get(pid) ?? []).toSorted((a, b) => b.stateMs - a.stateMs))
    .toSorted((a, b) => b.length - a.length);
}

export function oldestOfEach(groups: Groups): readonly Culprit[] {
  return groups.slice(0, maxGroups).flatMap(([session, ...others]) => {
    const role = others.length === 0 ? "" : `${others.length + 1} run this query. The oldest is`;
    return session === undefined ? [] : [{ role, session, stops: helpfulStops(session), count: others.length + 1 }];
  });
}
