// Saves the rows of a write before its COMMIT. Its approvers were promised an undo, so without them it rolls back.
// The one exception is on its card: that they may be too large.

import { mebibyte } from "../../../core/files/read-limited.ts";
import { isRefusal } from "../../../core/refusal.ts";
import type { RollbackCause } from "../../../core/sql/database-writes.ts";
import { quoteName } from "../../../core/sql/quote-name.ts";
import { savedRowLimits } from "../../../core/sql/saved-rows.ts";
import { formatSqlState } from "../../../core/sql/states.ts";
import { visible } from "../../../core/text/visible.ts";
import type { QueryOptions, QueryResult } from "../port.ts";
import { QueryError } from "../query-error.ts";
import type { Write } from "../write/reach.ts";
import { ownStatementMs, Transaction } from "../write/transaction.ts";
import { findAltered } from "./catalog.ts";
import type { RowHooks } from "./hooks.ts";
import { explainAll, type Images, readImages, type Touch, toChangedTables } from "./images.ts";
import { planSaving, type SavingPlan } from "./plan.ts";
import { countBytes } from "./rows.ts";

const tooLarge = `They have more than ${savedRowLimits.maxBytes / mebibyte} MiB.`;
const noUndoWarning = `Warning: it has no undo, since its rows were not saved. ${tooLarge}`;

const notSaved = (why: string): RollbackCause => ({
  kind: "refused",
  message: `Its rows could not be saved for an undo. ${visible(why)} To run it without one, request it with --no-undo.`,
});

export async function startSaving(transaction: Transaction, write: Write): Promise<RowHooks | RollbackCause> {
  const plan = await planSaving(transaction.session, write, transaction.schemas);
  if (plan.kind === "none") return notSaved(plan.why);
  const touches: Touch[] = [];
  let bytes = 0;
  let isCut = false;
  let caveats: readonly string[] = [];
  return {
    kind: "hooks",
    async send(text, options) {
      const target = plan.targets.find(({ statement }) => statement.text === text);
      if (target === undefined) return transaction.queryAsLogin(text, options);
      const { table, alias, statement, operations } = target;
      const key = (plan.tables.get(table)?.shape.key ?? []).map((name) => `${quoteName(alias)}.${quoteName(name)}`);
      const room = { maxRows: savedRowLimits.maxRows - touches.length, maxBytes: 2 * savedRowLimits.maxBytes - bytes };
      const withKey = `${text}\n${statement.hasReturning ? "," : "RETURNING"} ${key.join(", ")}`;
      const result = await transaction.queryAsLogin(withKey, { ...options, ...room });
      const [operation = "upsert"] = operations.length === 1 ? operations : [];
      for (const row of result.rows) {
        touches.push({ table, operation, key: row.slice(-key.length) });
        bytes += countBytes(row);
      }
      isCut ||= result.cutBy !== null;
      return withoutKey(result, key.length, options);
    },
    async finish({ total }) {
      const why = isCut ? tooLarge : await save({ transaction, write, plan, touches }, total);
      if (why === null) return null;
      if (why !== tooLarge || !write.sql.savesRows?.mayBeTooLarge) return notSaved(why);

      caveats = [noUndoWarning];
      await transaction.useCatalog();
      return null;
    },
    listCaveats: () => caveats,
  };
}

/** What the statement would have returned by itself. */
function withoutKey(result: QueryResult, keyLength: number, limits: QueryOptions): QueryResult {
  const { maxRows = Infinity, maxBytes = Infinity } = limits;
  const columns = result.columns.slice(0, -keyLength);
  const all = columns.length === 0 ? [] : result.rows.map((row) => row.slice(0, -keyLength));
  let bytes = 0;
  const rows = all.slice(0, maxRows).filter((row) => {
    bytes += countBytes(row);
    return bytes <= maxBytes;
  });
  const cutBy = rows.length === all.length ? null : bytes > maxBytes ? "bytes" : "rows";
  return { ...result, columns, rows, cutBy };
}

interface Saving {
  readonly transaction: Transaction;
  readonly write: Write;
  readonly plan: SavingPlan;
  readonly touches: readonly Touch[];
}

/** Returns why they were not saved, or null. */
async function save(saving: Saving, total: number): Promise<string | null> {
  const { transaction, write, plan } = saving;
  const images = await readOnBoth(saving).catch(explainError);
  if (typeof images === "string") return images;
  if (!explainAll(images, plan, { total, hasHiddenCode: (write.sql.hiddenCode ?? []).length > 0 }))
    return "A key changed, or code or a cascade changed rows that the bot can't find.";
  await transaction.useCatalog();
  return (await write.saveRows?.(toChangedTables(images))) ? null : "The bot could not store them.";
}

/** Returns the images, or why there are none. */
async function readOnBoth({ transaction: own, write, plan, touches }: Saving): Promise<Images | string> {
  const { connector, requestId, signal, sql } = write;
  const lockTimeoutMs = sql.lockTimeoutMs ?? connector.entry.limits.write.lockTimeoutMs;
  const shapes = [...plan.tables.values()].map(({ shape }) => shape);
  const options = { login: "write", withinMs: 2 * ownStatementMs, requestId, signal } as const;
  const found = await connector.withSession(options, async (session) => {
    if (session.isStandby) return "A second connection led to a standby.";
    const other = new Transaction(session, { ...write, lockTimeoutMs, sql: { ...sql, isolation: "READ COMMITTED" } });
    await other.begin();
    await other.query("SET TRANSACTION READ ONLY");
    // A migration may have ended while the write waited for its locks.
    const images = (await findAltered(other.session, shapes)) ?? (await readImages({ own, other }, plan, touches));
    await other.query("ROLLBACK");
    return images;
  });
  return isRefusal(found) ? `That needs a second connection, also from a pooler. ${found.message}` : found;
}

/** The server's own words may quote a saved value. */
function explainError(error: unknown): string {
  if (!(error instanceof QueryError) || error.kind === "aborted" || error.kind === "lost") throw error;
  if (error.kind === "too-large") return tooLarge;
  if (error.kind === "timeout") return "Reading them on a second connection took too long.";
  return `Reading them failed with ${formatSqlState(error.sqlState)}.`;
}
