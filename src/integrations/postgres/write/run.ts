// Runs an approved write in one transaction, and sends COMMIT only within its bound and with its caller's consent.

import { isRefusal } from "../../../core/refusal.ts";
import type { RollbackCause, WriteEnd, WriteJob } from "../../../core/sql/database-writes.ts";
import type { SqlRows } from "../../../core/sql/output.ts";
import { formatWaysOn, setsTenant } from "../../../core/sql/row-security.ts";
import { isBlock } from "../../../core/sql/session.ts";
import { findBlockReads } from "../block-reads.ts";
import { ColumnGuard } from "../columns/guard.ts";
import { findFilteredByLocks, findFilteredTables, warnOfHiddenRows, warnOfRowSecurity } from "../hidden-rows.ts";
import type { Connector, Session } from "../port.ts";
import { QueryError } from "../query-error.ts";
import { watchSchema } from "../schema-changes/watch.ts";
import { sqlParser } from "../statements/index.ts";
import { startRowHooks } from "../undo/start.ts";
import { readCounts, subtractCounts, toChangedRows } from "./count.ts";
import { readServerRun } from "./outcome.ts";
import type { Write } from "./reach.ts";
import { type Reporter, startReport } from "./report.ts";
import { runStatements, toCause } from "./statements.ts";
import { ownStatementMs, Transaction } from "./transaction.ts";
import { findUnapproved } from "./unapproved.ts";

/** For the bot's own statements, its last checks and COMMIT. */
const marginMs = 60_000;
const rollbackMs = 2_000;

/** Ends a statement whose bot is gone. */
const checkConnection = "SET LOCAL client_connection_check_interval = '1s'";
/** So “committed” is true after a crash too. It follows the statements, whose code may turn it off. */
const commitToDisk = `SELECT set_config('synchronous_commit', 'local', true)
  WHERE current_setting('synchronous_commit') = 'off'`;
const commitQuery = `SELECT pg_current_xact_id(),
  current_setting('synchronous_standby_names') <> '' AND current_setting('synchronous_commit') <> 'local'`;

export async function runWrite(connector: Connector, job: WriteJob): Promise<WriteEnd> {
  const { requestId, sql, signal } = job;
  const statements = await sqlParser.readStatements(sql.text, { entry: connector.entry });
  if (isRefusal(statements)) return { kind: "not-started", message: statements.message };
  const options = { login: "write", withinMs: sql.timeoutMs + marginMs, requestId, signal } as const;
  const end = await connector.withSession(options, (session) =>
    runInSession(session, { ...job, statements, connector }),
  );
  return isRefusal(end) ? { kind: "not-started", message: end.message } : end;
}

/** A batch wraps these two steps. */
interface SteppedWrite extends Write {
  readonly runStatements?: typeof runStatements;
  readonly findUnapproved?: typeof findUnapproved;
}

export async function runInSession(session: Session, write: SteppedWrite): Promise<WriteEnd> {
  const { name, limits, owner } = write.connector.entry;
  if (session.isStandby) return { kind: "not-started", message: `The address of ${name} leads to a standby.` };
  const lockTimeoutMs = write.sql.lockTimeoutMs ?? limits.write.lockTimeoutMs;
  const guard = new ColumnGuard(write.connector.entry, write.sql);
  const transaction = new Transaction(guard.screen(session), {
    ...write,
    lockTimeoutMs,
    hasOwner: owner !== undefined,
  });
  const reporter = startReport(write.sql.text);
  const prepared = await prepare(transaction, { ...write, guard }, reporter).catch((error: unknown) => toCause(error));
  const end =
    prepared.kind === "ready"
      ? await commit(transaction, prepared.returned, reporter)
      : rolledBack(withWaysOn(prepared, write));
  write.onReport?.(reporter.read());
  // Closing rolls back too. But the locks should be free before the answer, and a pooler would drop its connection.
  // After code it must drop it, since a session's advisory locks outlast a rollback.
  if (end.kind === "rolled-back" && !runsCode(write))
    await transaction.query("ROLLBACK", { withinMs: rollbackMs }).catch(() => undefined);
  return end;
}

function withWaysOn(cause: RollbackCause, { connector, sql }: Write): RollbackCause {
  if (cause.kind !== "row-security") return cause;
  return { ...cause, message: `${cause.message} ${formatWaysOn(connector.entry, sql)}` };
}

const runsCode = ({ sql }: Write): boolean => sql.kind === "ddl" || (sql.hiddenCode ?? []).length > 0;

type Ready = { readonly kind: "ready"; readonly returned: readonly SqlRows[] };

async function prepare(
  transaction: Transaction,
  write: SteppedWrite & { readonly guard: ColumnGuard },
  reporter: Reporter,
): Promise<Ready | RollbackCause> {
  const { sql } = write;
  await transaction.begin();
  if (!transaction.isCounting) return { kind: "not-counted" };
  const isSuperuser = (await transaction.query("SHOW is_superuser")).rows[0]?.[0] !== "off";
  if (isSuperuser) return { kind: "refused", message: "Its login is a superuser, as whom the bot runs no SQL." };
  await transaction.tryQuery(checkConnection);
  await write.guard.begin(transaction);
  const server = await readServerRun(transaction);
  const before = await readCounts(transaction);
  const hooks = await startRowHooks(transaction, write);
  if (hooks.kind !== "hooks") return hooks;
  const schema = watchSchema(transaction, write, hooks.send);

  const ran = await (write.runStatements ?? runStatements)(transaction, {
    ...write,
    reporter,
    send: schema.send,
    limits: write.connector.entry.limits.read,
    entry: write.connector.entry,
  });
  if (ran.kind !== "ran") return hooks.explain?.(ran) ?? ran;

  await transaction.useCatalog();
  if (!transaction.isCounting) return { kind: "not-counted" };
  const counts = subtractCounts(await readCounts(transaction), before);
  const changed = toChangedRows(ran.filled.reduce(subtractCounts, counts), ran.tags);
  if (sql.maxRows !== null && changed.total > sql.maxRows) return { kind: "too-many-rows", changed };
  if (sql.isExact && changed.total !== sql.maxRows) return { kind: "too-few-rows", changed };
  const unapproved = await (write.findUnapproved ?? findUnapproved)(transaction, write, counts);
  if (unapproved !== null) return unapproved;
  const opened = await write.guard.finish(transaction);
  if (opened !== null) return opened;
  const unfinished = await hooks.finish(changed);
  if (unfinished !== null) return unfinished;
  const compared = await schema.finish(counts);
  if (compared.kind !== "checked") return compared;
  reporter.setSchema(compared.report);

  const caveats = await listCaveats(transaction, write);
  if (runsCode(write)) await transaction.resetSession();
  await transaction.query(commitToDisk);
  const [id, awaitsStandby] = (await transaction.query(commitQuery)).rows[0] ?? [];
  if (typeof id !== "string") return { kind: "lost" };
  // A deferred trigger can defer more work to COMMIT, where nothing would count it.
  await transaction.queryAsLogin("SET TRANSACTION READ ONLY", { withinMs: ownStatementMs });
  write.onReport?.({ ...reporter.read(), caveats: [...caveats, ...(hooks.listCaveats?.() ?? [])] });
  const message = await write.beforeCommit(
    { ...server, id, ...(awaitsStandby === "t" && { awaitsStandby: true }) },
    changed,
  );
  return message === null ? { kind: "ready", returned: ran.returned } : { kind: "refused", message };
}

async function listCaveats(
  transaction: Transaction,
  { sql, statements, connector }: Write,
): Promise<readonly string[]> {
  if (sql.asOwner || statements.every(({ command }) => command === "CREATE VIEW")) return [];

  const { session, schemas } = transaction;
  const blockReads = await findBlockReads(session, statements.filter(isBlock), schemas);
  const reach = { ...sql, blockReads };
  // Any other write saw all rows, or its card led with the rows that it sees.
  const filtered = setsTenant(sql) && !sql.loginView ? await findFiltered(session, reach) : [];
  return [...warnOfRowSecurity(filtered), ...(await warnOfHiddenRows(session, connector.entry.name, reach))];
}

/** Only the locks show a table that code has read, or that has a new name. */
async function findFiltered(session: Session, reach: Write["sql"]): Promise<readonly string[]> {
  const named = await findFilteredTables(session, reach);
  const changesRows = reach.tables.some(({ operation }) => operation === "update" || operation === "delete");
  const mayReachMore = (reach.kind === "ddl" && changesRows) || (reach.hiddenCode ?? []).length > 0;
  return mayReachMore ? [...named, ...(await findFilteredByLocks(session))] : named;
}

/** Even an error proves no rollback: it may come from a pooler, or from a server that shuts down. */
async function commit(
  transaction: Transaction,
  returned: readonly SqlRows[],
  { onNotice }: Reporter,
): Promise<WriteEnd> {
  try {
    const { tag } = await transaction.query("COMMIT", { onNotice });
    return tag === "COMMIT" ? { kind: "committed", returned } : { kind: "in-doubt", returned, cause: { kind: "lost" } };
  } catch (error) {
    const cause = toCause(error);
    return error instanceof QueryError && !error.wasSent ? rolledBack(cause) : { kind: "in-doubt", returned, cause };
  }
}

const rolledBack = (cause: RollbackCause): WriteEnd => ({ kind: "rolled-back", cause });
