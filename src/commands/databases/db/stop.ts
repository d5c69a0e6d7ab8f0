// Plans `db cancel` and `db kill`. The plan names one query or transaction of each session, and never moves to a later one.

import { stopSessionChange } from "../../../changes/drafts/database.ts";
import type { DatabaseEntry } from "../../../core/config/databases.ts";
import { findDatabase } from "../../../core/ports/databases.ts";
import type { Systems } from "../../../core/ports/systems.ts";
import { type Change, type Draft, effectChanges } from "../../../core/records/plan.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import type { Activity, DatabaseSession, StopEffect, StopInput } from "../../../core/sql/database-state.ts";
import { counted } from "../../../core/text/plural.ts";
import { findBlocked } from "./judge/locks.ts";
import { findObstacle, formatOwner, formatWork, identifyWork, stopButton } from "./render-session.ts";
import { draftSeveral, findSameQuery } from "./stop-several.ts";

interface StopRequest {
  readonly effect: StopEffect;
  readonly database: string;
  readonly pid: number;
  readonly maxSessions: number | undefined;
  readonly connected: string | undefined;
  readonly started: string | undefined;
  /** When the plan is made again, before it runs. */
  readonly approved: readonly Change[] | undefined;
}

const verifyWithinMs = 30_000;

export async function planStop(systems: Systems, request: StopRequest): Promise<Draft | Refusal> {
  const database = findDatabase(systems, request.database);
  if (isRefusal(database)) return database;
  const activity = await database.monitor.readSessions(request.pid);
  if (isRefusal(activity)) return activity;
  const chosen = await chooseSessions(database.entry, activity, request);
  if (isRefusal(chosen)) return chosen;
  return {
    ...chosen,
    goals: [{ kind: "effect", change: 0 }],
    undo: { kind: "none", because: "the application must send its work again." },
    risks: [],
    observations: [],
    verifyWithinMs,
    followUp: null,
  };
}

async function chooseSessions(
  entry: DatabaseEntry,
  activity: Activity,
  request: StopRequest,
): ReturnType<typeof draftSeveral> {
  const { effect, pid, maxSessions = 1, approved = [] } = request;
  const fixed = effectChanges(approved)[0]?.input as StopInput | undefined;
  if (fixed?.others !== undefined) return draftSeveral(activity, { entry, effect, input: fixed });
  const session = activity.sessions.find((one) => one.pid === pid && one.isHere);
  if (session === undefined)
    return refuse("no-such-target", `Database ${entry.name} has no session ${pid}.`, seeAgain(entry.name));
  const work = findWork(session, { ...request, database: entry.name });
  if (isRefusal(work)) return work;
  const same = fixed === undefined && maxSessions > 1 ? await findSameQuery(activity, session) : [];
  const others = same.slice(0, maxSessions - 1).flatMap((one) => identifyWork(one, effect) ?? []);
  if (others.length > 0) return draftSeveral(activity, { entry, effect, input: { ...work, others } });
  const [query, blocked] = [await activity.showQuery(pid), findBlocked(activity.sessions, pid).length];
  const isCancel = effect === "cancel-query";
  return {
    // The time keeps a request for the session's later work from counting as the same request.
    title: `${isCancel ? "Cancel the query of" : "Kill"} session ${pid} in database ${entry.name} (${work.started.slice(11, 19)} UTC)`,
    changes: [stopSessionChange(entry, effect, work)],
    highlights: [
      `Of ${formatOwner(session, new Map())}. When requested: ${formatWork(session)}.`,
      ...(query === null ? [] : [`${session.state === "active" ? "Query" : "Last query"}: ${query}`]),
      ...(blocked === 0 ? [] : [`It blocks ${counted(blocked, "session")}.`]),
      formatLoss(session, effect),
    ],
    notes: [`If this ${isCancel ? "query" : "transaction"} ends first, nothing is sent.`],
  };
}

const seeAgain = (database: string): string => `See what runs now: \`/ops db ${database}\``;

/** A typed pid means what the session does now. A button and an approval also say since when. */
function findWork(session: DatabaseSession, request: StopRequest): StopInput | Refusal {
  const { effect, database, pid, approved } = request;
  const meant = approved === undefined ? request : (effectChanges(approved)[0]?.input ?? { connected: "" });
  const isOther = (wanted: unknown, found: string | null | undefined) => wanted !== undefined && wanted !== found;
  const obstacle = findObstacle(session);
  if (session.connectedAt !== null && isOther(meant.connected, session.connectedAt))
    return refuse("no-such-target", `That session has ended. Another one has the pid ${pid} now.`, seeAgain(database));
  if (obstacle !== null) return refuse("target-refuses", obstacle.message, obstacle.hint);
  const work = identifyWork(session, effect);
  if (isOther(meant.started, work?.started)) {
    const what = effect === "cancel-query" ? "That query of" : "That transaction or idle time of";
    return refuse("no-such-target", `${what} session ${pid} has ended, so nothing is stopped.`, seeAgain(database));
  }
  if (work !== null) return work;
  const choices = stopButton(database, session, "kill-session").map(({ label, value }) => ({ label, command: value }));
  const hint = `To end the session: \`/ops db kill ${database} ${pid}\``;
  return refuse("already-so", `Session ${pid} runs no query, so a cancel would do nothing.`, hint, choices);
}

function formatLoss({ awaitsStandby, transactionMs, hasWritten }: DatabaseSession, effect: StopEffect): string {
  if (awaitsStandby)
    return "It has committed, and only waits for a standby. Nothing is rolled back, and a failover can lose that commit.";
  const written = hasWritten ? "with all that it has written" : "which has written nothing so far";
  if (effect === "cancel-query") return `The query fails, and usually takes its transaction with it, ${written}.`;
  const closes = "The connection closes, with its temporary tables and advisory locks.";
  return transactionMs === null
    ? `Nothing is rolled back. ${closes}`
    : `Its transaction is rolled back, ${written}. ${closes}`;
}
