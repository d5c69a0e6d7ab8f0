// Finds who blocks whom: the session at the root of each chain of lock waits, and the DDL that others queue behind.

import type { DatabaseSession, DatabaseState, LockWait } from "../../../../core/sql/database-state.ts";
import { formatList } from "../../../../core/text/format-list.ts";
import { counted, plural } from "../../../../core/text/plural.ts";
import { formatDuration } from "../../../../core/time/duration.ts";
import { groupSessions, oldestOfEach } from "./pile-ups.ts";
import { helpfulStops, type Problem, type Thresholds } from "./problem.ts";

type Waiter = DatabaseSession & { readonly lockWait: LockWait };
type Advice = Pick<Problem, "next" | "culprits"> & { readonly detail?: string };

/** The pid that pg_blocking_pids gives a prepared transaction. */
const preparedPid = 0;
/** While a session waits for a table in one of these modes, later writers wait behind it. */
const ddlModes = ["AccessExclusiveLock", "ExclusiveLock", "ShareRowExclusiveLock", "ShareLock"];
/** Such waits are often meant: a leader's election, or CREATE INDEX CONCURRENTLY. */
const meantTypes = ["advisory", "virtualxid"];

const isWaiter = (session: DatabaseSession): session is Waiter => session.isHere && session.lockWait !== null;
const longestWait = (waiters: readonly Waiter[]): number =>
  waiters.reduce((longest, { lockWait }) => Math.max(longest, lockWait.waitedMs), 0);

/** Those that wait for this session, directly or through others. */
export function findBlocked(sessions: readonly DatabaseSession[], pid: number): readonly Waiter[] {
  const waiters = sessions.filter(isWaiter);
  const reached = new Set([pid]);
  for (const blocker of reached)
    for (const waiter of waiters) if (waiter.lockWait.blockers.includes(blocker)) reached.add(waiter.pid);
  return waiters.filter((waiter) => waiter.pid !== pid && reached.has(waiter.pid));
}

export function judgeLocks(state: DatabaseState, limits: Thresholds): readonly Problem[] {
  const waiters = state.sessions.filter(isWaiter);
  const byPid = new Map(state.sessions.map((session) => [session.pid, session]));
  const ageMs = (pid: number): number =>
    (pid === preparedPid
      ? state.prepared?.find(({ isBlocking }) => isBlocking)?.ageMs
      : byPid.get(pid)?.transactionMs) ?? 0;
  const roots = [...new Set(waiters.flatMap(({ lockWait }) => lockWait.blockers))]
    .filter((pid) => pid === preparedPid || byPid.get(pid)?.lockWait === null)
    .toSorted((a, b) => ageMs(b) - ageMs(a));
  // Many readers may hold the table that one statement waits for.
  const chains = Map.groupBy(roots, (pid) =>
    waiters.flatMap((waiter) => (waiter.lockWait.blockers.includes(pid) ? [waiter.pid] : [])).join(),
  );
  const explained = new Set<number>();
  const problems = [...chains.values()].flatMap(([pid = preparedPid, ...others]) => {
    const [root, blocked] = [byPid.get(pid), findBlocked(waiters, pid)];
    // An ordinary autovacuum gives way after a second.
    const isOld = ageMs(pid) >= limits.oldBlockerMs && (root?.kind !== "autovacuum" || root.preventsWraparound);
    const blocksMany = blocked.length >= limits.manySessions && ageMs(pid) >= limits.lockWaitMs;
    if (!isOld && !blocksMany && longestWait(blocked) < limits.lockWaitMs) return [];
    for (const waiter of blocked) explained.add(waiter.pid);
    if (state.isStandby && root?.kind === "other" && !root.isHere) return [toProblem(blocked, replayedLock)];
    const advice = root === undefined ? advisePrepared(state) : adviseSession(root, others.length, limits);
    return [toProblem(blocked, withQueue(blocked, advice))];
  });
  const rest = waiters.filter(({ pid }) => !explained.has(pid));
  return [
    ...problems.toSorted((a, b) => (b.clients?.length ?? 0) - (a.clients?.length ?? 0)),
    ...judgeOtherWaits(state, rest, limits),
  ];
}

/** Those that no lasting blocker explains. */
function judgeOtherWaits(state: DatabaseState, waiters: readonly Waiter[], limits: Thresholds): readonly Problem[] {
  const long = waiters.filter(({ lockWait }) => lockWait.waitedMs >= limits.lockWaitMs);
  if (long.length > 0) return [toProblem(long, unknownBlocker)];
  if (waiters.length < limits.manySessions) return [];
  // These queries end before anybody could approve a cancel.
  const culprits = oldestOfEach(groupSessions(state, waiters)).map((culprit) => ({ ...culprit, stops: [] }));
  const next =
    "Each wait is short so far, but many wait. If that lasts, send fewer transactions that take the same lock, or shorten them.";
  return [toProblem(waiters, { culprits, next })];
}

const unknownBlocker: Advice = {
  detail: "The bot can't tell for whom: they wait for each other, or too many wait to follow each.",
  next: "Fix any blocker above, and ask again.",
};

/** On a standby, the process that replays WAL holds the primary's exclusive locks. */
const replayedLock: Advice = {
  detail: "This standby has replayed the lock from a transaction on the primary.",
  next: "End that transaction on the primary. If it has ended, see why replay lags. Stopping sessions here frees nothing.",
};

const meantAdvisory = "Applications wait for one on purpose too, as when they elect a leader. Act only if they hang.";
const meantTransaction = "CREATE INDEX CONCURRENTLY waits like this, and blocks no query. Act only if it must hurry.";

function toProblem(blocked: readonly Waiter[], { detail, ...advice }: Advice): Problem {
  const tables = [...new Set(blocked.flatMap(({ lockWait }) => lockWait.table ?? []))];
  const isMeant = blocked.every(({ lockWait }) => meantTypes.includes(lockWait.type));
  const isAdvisory = blocked.every(({ lockWait }) => lockWait.type === "advisory");
  const [forMs, wait] = [longestWait(blocked), plural(blocked.length, "waits", "wait")];
  const where = tables.length === 0 ? "" : `, on ${formatList(tables, 3)}`;
  return {
    kind: "blocked",
    level: isMeant ? "warning" : "outage",
    title: `${counted(blocked.length, "session")} ${wait} for ${isAdvisory ? "an advisory" : "a"} lock`,
    details: [`The longest wait is ${formatDuration(forMs)}${where}.`, ...(detail === undefined ? [] : [detail])],
    forMs,
    clients: blocked,
    ...advice,
    ...(isMeant && { next: `${isAdvisory ? meantAdvisory : meantTransaction} ${advice.next}` }),
  };
}

function advisePrepared({ prepared }: DatabaseState): Advice {
  const first = prepared?.find(({ isBlocking }) => isBlocking);
  const which = first && ` ${first.xid} of user “${first.user}”, prepared ${formatDuration(first.ageMs)} ago`;
  return {
    detail: `Blocked by ${which ? `the prepared transaction${which}` : "a prepared transaction"}.`,
    next: endPrepared,
  };
}

export const endPrepared =
  "It has no session to kill. Find its gid in pg_prepared_xacts. Ask its application whether to COMMIT PREPARED or ROLLBACK PREPARED. The bot runs neither: its user or a superuser must, in psql.";

function adviseSession(session: DatabaseSession, others: number, limits: Thresholds): Advice {
  const detail = others === 0 ? {} : { detail: `${counted(others + 1, "session")} hold the lock. This is the oldest.` };
  const blockedBy = (next: string, stops = helpfulStops(session)): Advice => ({
    ...detail,
    next,
    culprits: [{ role: "Blocked by", session, stops }],
  });
  if (session.preventsWraparound)
    return blockedBy(
      "This autovacuum prevents wraparound, and would start again. Stop what waits for it, and let it finish.",
      [],
    );
  if (session.kind !== "client") return blockedBy("That is a process of the server. Stop what waits for it.", []);
  if (session.awaitsStandby) return blockedBy("It keeps its locks until a standby confirms its commit.");
  if (session.transactionMs !== null && session.transactionMs < limits.passingBlockerMs)
    return { next: "The lock passes from one short transaction to the next. Send fewer that change the same rows." };
  if (session.state === "active") return blockedBy("Cancel its query. If it goes on, kill the session.");
  if (session.state === "unknown") return blockedBy("Ask whoever runs it to end its transaction.");
  const effect = session.state === "idle" ? "frees its locks" : "rolls back its transaction";
  return blockedBy(`It runs no query, so a cancel does nothing. A kill ${effect}.`);
}

/** To cancel the DDL frees the queue at once, and leaves the root's work alone. */
function withQueue(blocked: readonly Waiter[], advice: Advice): Advice {
  const [ddl] = blocked
    .filter(({ lockWait }) => lockWait.type === "relation" && ddlModes.includes(lockWait.mode))
    .toSorted((a, b) => b.lockWait.waitedMs - a.lockWait.waitedMs);
  if (ddl === undefined) return advice;
  // Whoever also waits for another holder gains nothing from the cancel.
  const isBehind = ({ lockWait }: Waiter): boolean =>
    lockWait.blockers.includes(ddl.pid) && lockWait.blockers.every((pid) => blocked.some((other) => other.pid === pid));
  const behind = blocked.filter(isBehind).length;
  if (behind === 0) return advice;
  const role = `${counted(behind, "session")} ${plural(behind, "queues", "queue")} behind`;
  return {
    ...advice,
    culprits: [{ role, session: ddl, stops: ["cancel-query"] }, ...(advice.culprits ?? [])],
    next: `Cancel ${ddl.pid} to free the queue, and run it later with a lock_timeout. As for its blocker: ${advice.next}`,
  };
}
