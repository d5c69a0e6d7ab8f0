// Runs an approved read on the reading login, in a read-only transaction that is never committed.
// The connection is closed inside the transaction. That rolls it back, and makes PgBouncer drop its server connection,
// so what survives a rollback, such as an advisory lock or a prepared statement, reaches no other client.

import type { DatabaseEntry } from "../../../core/config/databases.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import type { Caveat, ReadEnd, ReadFailure, ReadOrder } from "../../../core/sql/database-reads.ts";
import { screenRead } from "../columns/messages.ts";
import { traceSources } from "../columns/sources.ts";
import { findFilteredByLocks, findFilteredTables, warnOfHiddenRows, warnOfRowSecurity } from "../hidden-rows.ts";
import type { Connector, Session } from "../port.ts";
import { QueryError } from "../query-error.ts";
import { formatServerError } from "../server-error.ts";
import { beginRead, isStillReadOnly, readTimeZone } from "./begin.ts";
import { describeOwnSession } from "./own-session.ts";
import { describeStandby } from "./standby.ts";
import { type StatementOrder, sendEach } from "./statements.ts";
import { checkMayExplain } from "./write-plan.ts";

/** The server's limit comes first, because its error says more. The bot's holds where the server's does not. */
const serverLeadMs = 1_000;
/** For the bot's own statements around the approved one. */
const overheadMs = 15_000;

/** After a refusal, the statement was not sent. */
export function runRead(connector: Connector, order: ReadOrder): Promise<ReadEnd | Refusal> {
  const { requestId, signal, timeoutMs } = order;
  return connector.withSession(
    { login: order.reach?.explainsWrite ? "write" : "read", requestId, signal, withinMs: timeoutMs + overheadMs },
    async (session) => {
      const begun = (await order.checkBeforeSend()) ?? (await begin(connector, session, order));
      if (isRefusal(begun)) return begun;

      const filtered = [...begun.filtered];
      const sending = { entry: connector.entry, onFiltered: (tables: readonly string[]) => filtered.push(...tables) };
      const end = await sendEach(session, order, (_, statement) => send(session, statement, sending));
      const caveats = [...warnOfRowSecurity(filtered).map(toWarning), ...begun.caveats];
      return end.kind === "rows" ? { ...end, caveats } : end;
    },
  );
}

const toWarning = (message: string): Caveat => ({ message, isWarning: true });

interface Begun {
  readonly caveats: readonly Caveat[];
  /** The tables of the plan whose row security applies to the login. */
  readonly filtered: readonly string[];
}

/** The caveats are found first, since a result of too many bytes closes the connection. */
async function begin(connector: Connector, session: Session, order: ReadOrder): Promise<Refusal | Begun> {
  const { name } = connector.entry;
  const explainsWrite = order.reach?.explainsWrite;
  const hint = "Admin: run countersign doctor";
  try {
    if (!(await beginRead(session, order)).isSuperuser)
      return explainsWrite
        ? ((await checkMayExplain(connector, session, order.text)) ?? { caveats: [], filtered: [] })
        : await findCaveats(name, session, order);
    // A read-only transaction does not keep a superuser from reading the server's files, or from ending sessions.
    return refuse(
      "target-unreachable",
      `The ${explainsWrite ? "writing" : "reading"} login of database ${name} is a superuser.`,
      hint,
    );
  } catch (error) {
    if (!(error instanceof QueryError)) throw error;
    return refuse("target-unreachable", `Database ${name} began no transaction: ${error.message}.`, hint);
  }
}

async function findCaveats(name: string, session: Session, order: ReadOrder): Promise<Begun> {
  const { reach } = order;
  const lag = session.isStandby ? [await describeStandby(session)] : [];
  const filtered = reach === undefined ? [] : await findFilteredTables(session, reach);
  const warnings = reach === undefined ? [] : await warnOfHiddenRows(session, name, reach);
  return { caveats: [...lag, ...warnings.map(toWarning), ...(await describeOwnSession(order))], filtered };
}

interface Sending {
  readonly entry: DatabaseEntry;
  readonly onFiltered: (tables: readonly string[]) => void;
}

async function send(session: Session, order: StatementOrder, { entry, onFiltered }: Sending): Promise<ReadEnd> {
  const { text, values, maxRows, maxBytes, timeoutMs, requestId, onNotice } = order;
  // By default, the server's log has the statement but not the application's name.
  const comment = `/* countersign ${requestId.replace(/[^\w-]/g, "")} */ `;
  const limits = { maxRows, maxBytes, withinMs: timeoutMs + serverLeadMs, beyondLimit: "stop" } as const;
  const startedAt = performance.now();
  try {
    const withSources = await traceSources(session, text, { entry, values });
    const screened = await screenRead(session, entry, text);
    const { columns, rows, cutBy } = await screened.query(`${comment}${text}`, { values, onNotice, ...limits });
    const durationMs = Math.round(performance.now() - startedAt);
    // The limit on bytes has closed the connection.
    if (cutBy !== "bytes" && !(await isStillReadOnly(session)))
      return { kind: "left-read-only", sqlState: null, durationMs };
    if (cutBy !== "bytes" && order.reach !== undefined && !order.reach.explainsWrite)
      onFiltered(await findFilteredByLocks(session));
    return {
      kind: "rows",
      result: { columns: withSources(columns), rows, cutBy, timeZone: readTimeZone(order) },
      durationMs,
    };
  } catch (error) {
    if (!(error instanceof QueryError)) throw error;
    const durationMs = Math.round(performance.now() - startedAt);
    const kind = error.sqlState === "57014" && durationMs >= timeoutMs ? "timeout" : classify(error, session);
    return { kind, sqlState: error.sqlState, serverError: formatServerError(error, text, comment.length), durationMs };
  }
}

function classify({ kind, sqlState }: QueryError, { isStandby }: Session): ReadFailure {
  if (kind === "timeout" || kind === "aborted" || kind === "lost") return kind;
  if (sqlState === "55P03") return "lock";
  // On a standby, a read-only transaction gets these two only when it is in the way of replay.
  return isStandby && (sqlState === "40001" || sqlState === "40P01") ? "recovery-conflict" : "error";
}
