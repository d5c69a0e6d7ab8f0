// Withholds the errors and notices that may quote hidden columns. Grants don't bind a trigger, nor the owner's DDL.

import type { DatabaseEntry } from "../../../core/config/databases.ts";
import { isRefusal } from "../../../core/refusal.ts";
import type { SqlStatement } from "../../../core/sql/statements.ts";
import type { Notice, QueryOptions, Session } from "../port.ts";
import { QueryError, type ServerMessage } from "../query-error.ts";
import { sqlParser } from "../statements/index.ts";
import { ofType } from "../statements/tree.ts";
import { readNodes } from "../statements/value-flow.ts";
import { hideErrorValues } from "./error-values.ts";
import { type HiddenColumns, readHiddenColumns } from "./exposure.ts";
import { listNames } from "./tables.ts";

interface Running {
  /** Null if the database has none. */
  readonly hidden: HiddenColumns | null;
  readonly statement: SqlStatement | undefined;
}

const withheld: ServerMessage = { message: "[withheld: it may quote hidden columns]", isWithheld: true };

export function screenMessages(session: Session, readRunning: () => Running): Session {
  const query: Session["query"] = async (text, options = {}) => {
    const { hidden, statement } = readRunning();
    if (hidden === null) return session.query(text, options);

    const isWithheld = (said: ServerMessage) => comesFromCodeWithValues(said, hidden, statement);
    try {
      return await session.query(text, screenNotices(options, isWithheld));
    } catch (error) {
      const said = error instanceof QueryError ? error.serverMessage() : null;
      if (!(error instanceof QueryError) || said === null) throw error;

      const sqlState = error.sqlState ?? "";
      const screened = isWithheld(said) ? withheld : withoutValues(said, sqlState, { hidden, statement });
      const serverMessage = withContext(screened, said);
      const { kind, wasSent, filteredTable } = error;
      throw new QueryError(kind, { wasSent, sqlState, serverMessage, filteredTable });
    }
  };
  return { ...session, query };
}

/** The context is never shown, and tells which trigger made an undo fail. */
const withContext = (screened: ServerMessage, { context }: ServerMessage): ServerMessage =>
  context ? { ...screened, context } : screened;

/** Call it in a transaction, whose settings it leaves as they are. */
export async function readScreen(session: Session, entry: DatabaseEntry): Promise<HiddenColumns | null> {
  if ((entry.hiddenColumns ?? []).length === 0) return null;

  await session.query("SAVEPOINT catalog");
  await session.query(
    "SELECT pg_catalog.set_config('search_path', 'pg_catalog', true), pg_catalog.set_config('jit', 'off', true)",
  );
  const hidden = await readHiddenColumns(session, entry);
  await session.query("ROLLBACK TO catalog");
  await session.query("RELEASE catalog");
  return hidden;
}

export async function screenRead(session: Session, entry: DatabaseEntry, text: string): Promise<Session> {
  const hidden = await readScreen(session, entry);
  if (hidden === null) return session;

  const statements = await sqlParser.readStatements(text, { entry });
  const statement = isRefusal(statements) ? undefined : statements[0];
  return screenMessages(session, () => ({ hidden, statement }));
}

function screenNotices(options: QueryOptions, isWithheld: (said: ServerMessage) => boolean): QueryOptions {
  const { onNotice } = options;
  if (onNotice === undefined) return options;

  const screen = (notice: Notice): Notice => {
    if (!isWithheld(notice)) return notice;
    return { ...withheld, severity: notice.severity, sqlState: notice.sqlState };
  };
  return { ...options, onNotice: (notice) => onNotice(screen(notice)) };
}

/** The context names every function that was running, in any language of the server. */
function comesFromCodeWithValues(
  { context = "", isCut }: ServerMessage,
  hidden: HiddenColumns,
  statement: SqlStatement | undefined,
): boolean {
  if (context === "" && !isCut) return false;
  if (statement !== undefined && computesAsOwner(statement, hidden)) return true;

  // The names in a context are quoted as in SQL.
  const spelled = hidden.functions.flatMap((name) => [name, name.replaceAll('"', '""')]);
  return spelled.some((name) => isCut || hasWord(context, name));
}

export function hasWord(text: string, word: string): boolean {
  const parts = text.split(word);
  return parts.slice(1).some((after, at) => !/^\w/.test(after) && !/\w$/.test(parts[at] ?? ""));
}

/** DDL or code that names no relation, such as `ANALYZE`, may work on any. */
export function namesHiddenRelation(statement: SqlStatement, { names }: HiddenColumns): boolean {
  const named = [...listNames([statement]), ...(statement.maintenance?.relations ?? [])];
  if (named.length === 0) return statement.kind === "ddl" || statement.hasHiddenCode;
  return named.some(({ name }) => names.includes(name));
}

const isRefresh = ({ command }: SqlStatement): boolean => command.startsWith("REFRESH");

/** Approvers know that hidden code can read anything, and what it raises itself is its output. */
function computesAsOwner(statement: SqlStatement, hidden: HiddenColumns): boolean {
  const { kind, hasHiddenCode, text } = statement;
  if (!namesHiddenRelation(statement, hidden)) return false;

  // A refresh counts as hidden code too, but its query is not the requester's.
  if (isRefresh(statement)) return true;
  return !hasHiddenCode && kind === "ddl" && ofType(readNodes(text), "ColumnRef").length > 0;
}

function withoutValues(
  said: ServerMessage,
  sqlState: string,
  { hidden, statement }: Running & { readonly hidden: HiddenColumns },
): ServerMessage {
  // An error with a position is about the statement's text.
  if (statement === undefined || said.position !== undefined) return said;

  if (mayQuoteValue(sqlState, statement, hidden))
    return { message: said.message.replace(/\s*["'«»„“:\d].*/s, ": [redacted: value]") };

  return hideErrorValues(said, sqlState, "", listNamesInHiddenKeys(statement, hidden));
}

function listNamesInHiddenKeys(statement: SqlStatement, hidden: HiddenColumns): readonly string[] {
  const columns = hidden.columns.map(({ name }) => name);
  if (!namesHiddenRelation(statement, hidden)) return columns;

  // The key of an index can be an expression of the whole row. Only the owner fills an index of a view.
  const runsAsOwner = statement.kind === "ddl" || isRefresh(statement);
  return [...columns, ...hidden.names, ...(runsAsOwner ? hidden.materializedColumns : [])];
}

/** Constraints, whose details are judged by their columns; the state of the transaction or server; RAISE; a missing right. */
const statesWithoutValue = /^(?:21|23|25|2B|40|44|53|55|57|P0|42501)/;

/** Any error of an expression can quote its input, as a cast to `regclass` does. Views, policies and indexes have some too. */
function mayQuoteValue(sqlState: string, statement: SqlStatement, hidden: HiddenColumns): boolean {
  if (statesWithoutValue.test(sqlState) || !namesHiddenRelation(statement, hidden)) return false;
  if (sqlState.startsWith("22") || computesAsOwner(statement, hidden)) return true;
  return !statement.hasHiddenCode && !runsOnlyOwnExpressions(statement);
}

const plainAlterations = /^AT_(?:AddColumn|ColumnDefault|SetNotNull|Drop\w+)$/;

/** Other DDL may give stored values to a cast or a stored expression, as `VALIDATE CONSTRAINT` and `ANALYZE` do. */
function runsOnlyOwnExpressions({ command, text }: SqlStatement): boolean {
  if (/^(?:CREATE|DROP|COMMENT|GRANT|REVOKE)/.test(command)) return true;

  const visits = readNodes(text);
  if (ofType(visits, "RenameStmt").length > 0) return true;

  const alterations = ofType(visits, "AlterTableCmd");
  return alterations.length > 0 && alterations.every(({ node }) => plainAlterations.test(node.subtype ?? ""));
}
