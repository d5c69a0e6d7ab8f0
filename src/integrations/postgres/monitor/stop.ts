// Cancels an approved query or kills an approved session, and reads back that it has ended.
// A pid is used again, and a session goes on to other work. So the statement that signals also compares the start times.

import { poll } from "../../../core/async/poll.ts";
import type { GoalOutcome } from "../../../core/ports/clusters.ts";
import type { Effect, SendOutcome } from "../../../core/ports/effects.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import type { StopEffect, StopInput } from "../../../core/sql/database-state.ts";
import { counted } from "../../../core/text/plural.ts";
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
const isSession = `${startTimes.session} = connected AND datname = current_database()
  AND backend_type = 'client backend' AND pid <> pg_backend_pid()`;

const effects = {
  "cancel-query": { call: "pg_cancel_backend", isSameWork: `state = 'active' AND ${startTimes.query} = started` },
  "kill-session": { call: "pg_terminate_backend", isSameWork: `${startTimes.transaction} = started` },
} as const;

const approvedSessions =
  "pg_stat_activity JOIN json_to_recordset($1) AS approved (pid int, connected text, started text) USING (pid)";

const toValues = ({ others = [], ...first }: StopInput): readonly string[] => [JSON.stringify([first, ...others])];

const isSeveral = ({ others = [] }: StopInput): boolean => others.length > 0;

const formatSessions = ({ pid, others = [] }: StopInput): string =>
  others.length === 0 ? `session ${pid}` : `the ${others.length + 1} sessions`;

const seeAgain = ({ entry }: Connector): string => `See what runs now: \`/ops db ${entry.name}\``;

/** `other` is a single session that should have been killed, and has ended its transaction by itself. */
export function readStopState({ connector, effect, input }: Stop): Promise<"undone" | "done" | "other" | Refusal> {
  return withCatalog(connector, undefined, async (catalog) => {
    const rows = await catalog.read(
      formatSessions(input),
      `SELECT backend_start IS NULL OR state = 'disabled' AS is_hidden, ${isSession} AS is_session,
        ${effects[effect].isSameWork} AS is_same_work FROM ${approvedSessions}`,
      toValues(input),
    );
    if (rows === null) return refuse("target-unreachable", catalog.unseen.join(" "), seeAgain(connector));
    if (rows.some((row) => row.flag("is_hidden")))
      return refuse(
        "target-refuses",
        `The bot's login can't see ${formatSessions(input)}.`,
        "Admin: grant it pg_monitor.",
      );
    const connected = rows.filter((row) => row.flag("is_session"));
    if (connected.some((row) => row.flag("is_same_work"))) return "undone";
    return connected.length === 0 || effect === "cancel-query" || isSeveral(input) ? "done" : "other";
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
    SELECT ${call}(pid) FROM ${approvedSessions} WHERE ${isSession} AND ${isSameWork}`;
  try {
    const { rows } = await query(text, { values: toValues(input) });
    const count = rows.filter(([wasSignalled]) => wasSignalled === "t").length;
    const signalled = isSeveral(input) ? counted(count, "session") : formatSessions(input);
    if (count > 0) return { kind: "done", says: `The server signalled ${signalled}.` };
    const message = `The approved work of ${formatSessions(input)} had ended, so nothing was signalled.`;
    return refuse("no-such-target", message, seeAgain(connector));
  } catch (error) {
    if (!(error instanceof QueryError)) throw error;
    // Of several, some may have been signalled before the error.
    if (error.sqlState === "42501" && !isSeveral(input))
      return refuse(
        "target-refuses",
        `The bot's login may not signal session ${input.pid}.`,
        "Admin: grant it pg_signal_backend.",
      );
    if (error.wasSent) return { kind: "unknown", says: error.message };
    return refuse("target-unreachable", `Nothing was sent: ${error.message}.`, seeAgain(connector));
  }
}

function describeEnds({ effect, input }: Stop): { readonly ended: string; readonly stillThere: string } {
  const sessions = formatSessions(input);
  if (isSeveral(input))
    return { ended: `That work of ${sessions} has ended.`, stillThere: `some of ${sessions} are still at that work` };
  if (effect === "cancel-query")
    return { ended: `The query of ${sessions} has ended.`, stillThere: `${sessions} still runs the query` };
  return { ended: `Session ${input.pid} has ended.`, stillThere: `${sessions} is still connected` };
}

/** A signal only asks: a function can catch a cancel, and a process that waits for its disk notices neither. */
export async function followStop(
  stop: Stop,
  ...[signal, , { clock }]: Parameters<NonNullable<Effect["follow"]>>
): Promise<GoalOutcome> {
  const { ended, stillThere } = describeEnds(stop);
  let last = "nothing was asked";
  const outcome = await poll<GoalOutcome>({ clock, signal, intervalMs: pollMs }, async () => {
    const state = await readStopState(stop);
    if (state === "done") return { kind: "reached", message: ended };
    last = isRefusal(state) ? state.message : stillThere;
    return null;
  });
  return outcome ?? { kind: "aborted", message: last };
}
