// Finds transactions that were left open or run long, and connections near a limit.

import type { DatabaseSession, DatabaseState } from "../../../../core/sql/database-state.ts";
import { counted, plural } from "../../../../core/text/plural.ts";
import { formatDuration } from "../../../../core/time/duration.ts";
import { endPrepared } from "./locks.ts";
import { helpfulStops, type Problem, type Thresholds } from "./problem.ts";

const maxCulprits = 3;
const harm = "An open transaction keeps its locks, and keeps VACUUM from removing dead rows.";

/** Leaves out those that `earlier` problems have named. */
export function judgeOpenTransactions(
  { sessions, prepared }: DatabaseState,
  limits: Thresholds,
  earlier: readonly Problem[],
): readonly Problem[] {
  const named = new Set(earlier.flatMap(({ culprits = [] }) => culprits.map(({ session }) => session.pid)));
  const ageMs = ({ transactionMs, stateMs }: DatabaseSession): number => transactionMs ?? stateMs;
  const open = sessions
    .filter(({ pid, isHere, kind, lockWait }) => isHere && kind === "client" && lockWait === null && !named.has(pid))
    .toSorted((a, b) => ageMs(b) - ageMs(a));
  const isIdle = ({ state, stateMs }: DatabaseSession): boolean =>
    state === "idle in transaction" && stateMs >= limits.idleTransactionMs;
  const idle = open.filter(isIdle);
  const working = open.filter((one) => !isIdle(one) && (one.transactionMs ?? -1) >= limits.longTransactionMs);
  const toCulprits = (found: readonly DatabaseSession[]) =>
    found.slice(0, maxCulprits).map((session) => ({ role: "Open in", session, stops: helpfulStops(session) }));
  const isNamed = (isBlocking: boolean): boolean => isBlocking && earlier.length > 0;
  const forgotten = (prepared ?? []).filter((one) => one.ageMs >= limits.idleTransactionMs && !isNamed(one.isBlocking));
  const leftOpen = (count: number, noun: string) =>
    ({
      kind: "open-transaction",
      level: "warning",
      title: `${counted(count, noun)} ${plural(count, "was", "were")} left open`,
    }) as const;
  const ofIdle: Problem = {
    ...leftOpen(idle.length, "transaction"),
    details: [harm],
    culprits: toCulprits(idle),
    next: "A kill rolls it back. To end idle ones in future, set idle_in_transaction_session_timeout.",
  };
  const ofWorking: Problem = {
    kind: "open-transaction",
    level: "warning",
    title: `${counted(working.length, "transaction")} ${plural(working.length, "has", "have")} run for over ${formatDuration(limits.longTransactionMs)}`,
    details: [harm],
    culprits: toCulprits(working),
    next: "It is still at work, and may be a backup or a migration. Ask its owner first: stopping it loses all that work.",
  };
  const ofPrepared: Problem = {
    ...leftOpen(forgotten.length, "prepared transaction"),
    details: forgotten
      .slice(0, maxCulprits)
      .map(({ xid, user, ageMs }) => `Transaction ${xid} of user “${user}” was prepared ${formatDuration(ageMs)} ago.`),
    next: endPrepared,
  };
  return [
    ...(idle.length === 0 ? [] : [ofIdle]),
    ...(forgotten.length === 0 ? [] : [ofPrepared]),
    ...(working.length === 0 ? [] : [ofWorking]),
  ];
}

export function judgeConnections({ sessions, settings, roleLimits }: DatabaseState, limits: Thresholds): Problem[] {
  const clients = sessions.filter(({ kind }) => kind === "client");
  const here = clients.filter(({ isHere }) => isHere);
  // The bot's own connection counts against the first two.
  const scopes = [
    { owner: "the server", clients, own: 1, limit: settings?.maxConnections, setting: "max_connections" },
    { owner: "the database", clients: here, own: 1, limit: settings?.databaseLimit, setting: "its CONNECTION LIMIT" },
    ...(roleLimits ?? [])
      .filter(({ user }) => here.some((session) => session.user === user))
      .map(({ user, limit }) => ({
        owner: "a user",
        clients: clients.filter((session) => session.user === user),
        own: 0,
        limit,
        setting: `the CONNECTION LIMIT of “${user}”`,
      })),
  ];
  return scopes.flatMap(({ owner, clients, own, limit, setting }): readonly Problem[] => {
    const used = clients.length + own;
    if (limit === undefined || limit === null || clients.length === 0 || used < limit * limits.connectionShare)
      return [];
    const isMostlyIdle = clients.filter(({ state }) => state === "idle").length > clients.length / 2;
    const advice = isMostlyIdle
      ? "Most are idle: make the applications' pools smaller, or add a pooler."
      : "Find out why they are held so long. More pods would only add connections.";
    return [
      {
        kind: "connections",
        level: used >= limit ? "outage" : "warning",
        title: `${owner} has ${used} of ${counted(limit, "connection")} in use`,
        details: [],
        clients,
        next: `${advice} The limit is ${setting}.`,
      },
    ];
  });
}
