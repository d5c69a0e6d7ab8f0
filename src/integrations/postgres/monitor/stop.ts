// Cancels an approved query or kills an approved session, and reads back that it has ended.
// A pid is used again, and a session goes on to other work. So the statement that signals also compares the start times.

import { poll } from "../../../core/async/poll.ts";
import type { GoalOutcome } from "../../../core/ports/clusters.ts";
import type { Effect, SendOutcome } from "../../../core/ports/effects.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import type { StopEffect, StopInput } from "../../../core/sql/database-state.ts";
import type { Connector, Session } from "../port.ts";
import { QueryError } from "../query-error.ts";
import { begin, rollBack, withCatalog } from "./catalog.ts";
import { startTimes } from "./sessions.ts";

export interface Stop {
  readonly connector: Connector;
  readonly effect: StopEffect;
  readonly input: StopInput;
  readonly requestId: string;
}

const pollMs = 500;

/** The login sees the whole server, whose other databases may hold the bot's store. */
const isSession = `pid = $1 AND ${startTimes.session} = $2 AND datname = current_database()
  AND backend_type = 'client backend' AND pid <> pg_backend_pid()`;

const effects = {
  "cancel-query": { call: "pg_cancel_backend", isSameWork: `state = 'active' AND ${startTimes.query} = $3` },
  "kill-session": { call: "pg_terminate_backend", isSameWork: `${startTimes.transaction} = $3` },
} as const;

const toValues = ({ pid, connected, started }: StopInput): readonly string[] => [String(pid), connected, started];

const seeAgain = ({ entry }: Connector): string => `See what runs now: \`/ops db ${entry.name}\``;

/** `other` is a session that should have been killed, and has ended its transaction by itself. */
export function readStopState({ connector, effect, input }: Stop): Promise<"undone" | "done" | "other" | Refusal> {
  return withCatalog(connector, undefined, async (catalog) => {
    const rows = await catalog.read(
      `session ${input.pid}`,
      `SELECT backend_start IS NULL OR state = 'disabled' AS is_hidden, ${isSession} AS is_session,
        ${effects[effect].isSameWork} AS is_same_work FROM pg_stat_activity WHERE pid = $1`,
      toValues(input),
    );
    if (rows === null) return refuse("target-unreachable", catalog.unseen.join(" "), seeAgain(connector));
    const [row] = rows;
    if (row?.flag("is_hidden"))
      return refuse("target-refuses", `The bot's login can't see session ${input.pid}.`, "Admin: grant it pg_monitor.");
    if (row === undefined || !row.flag("is_session")) return "done";
    if (row.flag("is_same_work")) return "undone";
    return effect === "cancel-query" ? "done" : "other";
  });
}

export async function sendStop(stop: Stop, ...[withinMs, , checkAgain]: Parameters<Effect["send"]>) {
  const { connector, requestId } = stop;
  const outcome = await connector.withSession({ login: "monitor", withinMs, requestId }, async (session) => {
    const isReady = await begin(session).then(
      () => true,
      () => false,
    );
    if (!isReady) return refuse("target-unreachable", "The database did not answer, so nothing was sent.", "");
    const result = (await checkAgain?.()) ?? (await signal(session, stop));
    await rollBack(session);
    return result;
  });
  return isRefusal(outcome) ? ({ kind: "refused", refusal: outcome } as const) : outcome;
}

async function signal({ query }: Session, stop: Stop): Promise<SendOutcome | Refusal> {
  const { connector, effect, input, requestId } = stop;
  const { call, isSameWork } = effects[effect];
  const text = `/* countersign ${requestId.replace(/[^\w-]/g, "")} */
    SELECT ${call}(pid) FROM pg_stat_activity WHERE ${isSession} AND ${isSameWork}`;
  try {
    const { rows } = await query(text, { values: toValues(input) });
    if (rows[0]?.[0] === "t") return { kind: "done", says: `The server signalled session ${input.pid}.` };
    const message = `The approved work of session ${input.pid} had ended, so nothing was signalled.`;
    return refuse("no-such-target", message, seeAgain(connector));
  } catch (error) {
    if (!(error instanceof QueryError)) throw error;
    if (error.sqlState === "42501")
      return refuse(
        "target-refuses",
        `The bot's login may not signal session ${input.pid}.`,
        "Admin: grant it pg_signal_backend.",
      );
    if (error.wasSent) return { kind: "unknown", says: error.message };
    return refuse("target-unreachable", `Nothing was sent: ${error.message}.`, seeAgain(connector));
  }
}

/** A signal only asks: a function can catch a cancel, and a process that waits for its disk notices neither. */
export async function followStop(
  stop: Stop,
  ...[signal, , { clock }]: Parameters<NonNullable<Effect["follow"]>>
): Promise<GoalOutcome> {
  const { pid } = stop.input;
  const isCancel = stop.effect === "cancel-query";
  let last = "nothing was asked";
  const outcome = await poll<GoalOutcome>({ clock, signal, intervalMs: pollMs }, async () => {
    const state = await readStopState(stop);
    if (state === "done")
      return { kind: "reached", message: `${isCancel ? "The query of session" : "Session"} ${pid} has ended.` };
    const stillThere = isCancel ? `session ${pid} still runs the query` : `session ${pid} is still connected`;
    last = isRefusal(state) ? state.message : stillThere;
    return null;
  });
  return outcome ?? { kind: "aborted", message: last };
}
