// Keeps hidden columns hidden while a write runs: its DDL changes the catalog that was checked before the card.

import type { DatabaseEntry } from "../../../core/config/databases.ts";
import type { RollbackCause } from "../../../core/sql/database-writes.ts";
import { listHiddenColumns } from "../../../core/sql/hidden-columns.ts";
import type { SqlSession } from "../../../core/sql/session.ts";
import type { SqlStatement } from "../../../core/sql/statements.ts";
import { visible } from "../../../core/text/visible.ts";
import type { Session } from "../port.ts";
import { QueryError } from "../query-error.ts";
import { ownStatementMs, type Transaction } from "../write/transaction.ts";
import {
  type Exposure,
  followHiddenColumns,
  formatMendingSql,
  type HiddenColumns,
  readHiddenColumns,
  readListedColumns,
} from "./exposure.ts";
import { namesHiddenRelation, screenMessages } from "./messages.ts";
import { findShown, formatOpen, isCopy } from "./shown.ts";
import { listNames, readPath, readTablesIn } from "./tables.ts";

const insufficientPrivilege = "42501";

/** For one transaction. Without `hiddenColumns`, it asks the database nothing. */
export class ColumnGuard {
  readonly #entry: DatabaseEntry;
  readonly #asOwner: boolean | undefined;
  #atStart: HiddenColumns | null = null;
  #latest: HiddenColumns | null = null;
  #running: SqlStatement | undefined;
  #mayHaveChanged = false;

  constructor(entry: DatabaseEntry, { asOwner }: Pick<SqlSession, "asOwner">) {
    this.#entry = entry;
    this.#asOwner = asOwner;
  }

  /** The transaction must use this session. */
  screen(session: Session): Session {
    return screenMessages(session, () => ({ hidden: this.#latest, statement: this.#running }));
  }

  async begin(transaction: Transaction): Promise<void> {
    if (listHiddenColumns(this.#entry).length === 0) return;
    this.#atStart = await readHiddenColumns(transaction.session, this.#entry);
    this.#latest = this.#atStart;
  }

  /** Call it before each statement. `values` are those of its parameters. */
  async check(
    transaction: Transaction,
    statement: SqlStatement,
    values: readonly (string | null | undefined)[],
  ): Promise<RollbackCause | null> {
    if (this.#latest === null) return null;
    const shown = this.#mayHaveChanged && usesRows(statement) ? await this.#checkAgain(transaction, statement) : null;
    if (shown !== null) return shown;

    this.#running = statement;
    this.#mayHaveChanged ||= statement.kind === "ddl" || statement.hasHiddenCode;
    const needsLoginRights = isCopy(statement) && namesHiddenRelation(statement, this.#latest);
    return needsLoginRights ? checkCopy(transaction, statement, values) : null;
  }

  /** Call it after the last statement, with the catalog's `search_path`. */
  async finish(transaction: Transaction): Promise<RollbackCause | null> {
    if (this.#atStart === null || !this.#mayHaveChanged) return null;
    const { exposures } = await this.#follow(transaction, this.#atStart);

    const opened = listOthers(exposures, this.#atStart);
    if (opened.length > 0)
      return refused(`It would leave ${formatOpen(opened)}. Request it again, with this at its end:`, opened);
    if (exposures.length === 0) return null;

    const unlisted = listOthers(exposures, await readListedColumns(transaction.session, this.#entry));
    if (unlisted.length === 0) return null;
    return refused(`“hiddenColumns” would cease to cover ${formatOpen(unlisted)}. Put this before it:`, unlisted);
  }

  async #checkAgain(transaction: Transaction, statement: SqlStatement): Promise<RollbackCause | null> {
    if (this.#atStart === null) return null;
    const path = await readPath({ query: (text) => transaction.queryAsLogin(text, { withinMs: ownStatementMs }) });
    await transaction.useCatalog();

    const hidden = await this.#follow(transaction, this.#atStart);
    const find = await readTablesIn(transaction.session, listNames([statement]), path);
    // Only a view's columns that were granted before the script are somebody's choice.
    const added = listOthers(hidden.exposures, this.#atStart);
    const exposures = hidden.exposures.map((one): Exposure => {
      return one.kind === "view-column" && added.includes(one) ? { ...one, kind: "view" } : one;
    });

    const catalog = { hidden: { ...hidden, exposures }, find, path, asOwner: this.#asOwner };
    const shown = await findShown(transaction.session, statement, catalog);
    if (shown === null) return null;
    const advice = shown.toMend.length === 0 ? "" : " Put this before it:";
    return refused(`The statement at line ${statement.line} ${shown.why}.${advice}`, shown.toMend);
  }

  async #follow(transaction: Transaction, atStart: HiddenColumns): Promise<HiddenColumns> {
    this.#latest = await followHiddenColumns(transaction.session, this.#entry, this.#latest ?? atStart);
    return this.#latest;
  }
}

/** A long migration holds its locks, so the catalog is not read again for DDL that uses no row. */
const usesRows = ({ command }: SqlStatement): boolean =>
  !/^(?:COMMENT|GRANT|REVOKE|DROP|CREATE FUNCTION)/.test(command);

function listOthers(exposures: readonly Exposure[], known: HiddenColumns): readonly Exposure[] {
  const knownKeys = new Set(known.exposures.flatMap(({ keys }) => keys));
  return exposures.filter(({ keys }) => keys.some((key) => !knownKeys.has(key)));
}

/** A copy runs as the owner. The server knows best which columns it reads, so it is asked to plan it for the login. */
async function checkCopy(
  transaction: Transaction,
  { text, line }: SqlStatement,
  values: readonly (string | null | undefined)[],
): Promise<RollbackCause | null> {
  try {
    // Only the login's rights on columns are in question, and not its rows.
    const settings = { row_security: "on" };
    await transaction.queryAsLogin(`EXPLAIN ${text}`, { values, settings, withinMs: ownStatementMs });
    return null;
  } catch (error) {
    if (!(error instanceof QueryError) || error.sqlState !== insufficientPrivilege) throw error;
    return refused(`The statement at line ${line} copies columns that the writing login may not read.`, []);
  }
}

function refused(why: string, toMend: readonly Exposure[]): RollbackCause {
  return { kind: "refused", message: visible(`${why} ${formatMendingSql(toMend)}`.trim()) };
}
