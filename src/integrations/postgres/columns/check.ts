// Refuses SQL for what its tables' columns are: hidden from the login, not hidden yet, or the place of a secret.

import type { DatabaseEntry } from "../../../core/config/databases.ts";
import { isRefusal, type Refusal, refuse, withFixes } from "../../../core/refusal.ts";
import type { InspectionRequest, SqlInspection } from "../../../core/sql/inspection.ts";
import type { TableName } from "../../../core/sql/tables-without-secrets.ts";
import { formatList } from "../../../core/text/format-list.ts";
import { visible } from "../../../core/text/visible.ts";
import { beginReadOnly } from "../inspect/explain.ts";
import type { Session } from "../port.ts";
import { refuseSecret } from "../statements/read.ts";
import { findWrittenSecret, insertsByPosition, type KnownTables } from "../statements/secret-columns.ts";
import type { Visit } from "../statements/tree.ts";
import { readNodes } from "../statements/value-flow.ts";
import { formatMendingSql, readHiddenColumns } from "./exposure.ts";
import { checkMigration, findDetached } from "./migrations.ts";
import { checkNewPartitions } from "./new-partitions.ts";
import { type Catalog, findShown, onlyDefines } from "./shown.ts";
import { expandStars } from "./stars.ts";
import { type FindTable, listNames, readPath, readTablesIn, type Table } from "./tables.ts";
import { findTablesWithoutSecrets } from "./without-secrets.ts";

const withinMs = 5_000;

type Inspected = SqlInspection | Refusal;
type Request = InspectionRequest & { readonly entry: DatabaseEntry };

/** Returns `found` if there is nothing to add. Most SQL gives no reason to ask the database. */
export async function checkColumns(session: Session, request: Request, found: Inspected): Promise<Inspected> {
  const { entry, statements } = request;
  const lacksRight = isRefusal(found) && found.cause === "login-lacks-right";
  if (isRefusal(found) && !lacksRight) return found;
  const visits = statements.flatMap(({ kind, text, explainedWrite }) =>
    kind === "read" && !explainedWrite ? [] : readNodes(text),
  );
  const mayWriteSecret = insertsByPosition(visits) || reliesOnListedTable(request, visits);
  if (!lacksRight && (entry.hiddenColumns ?? []).length === 0 && !mayWriteSecret) return found;
  const names = statements.flatMap(({ reads, writes }) => [...reads, ...writes.map(({ relation }) => relation)]);
  await beginReadOnly(session, withinMs);
  const path = await readPath(session);
  await session.query("SET LOCAL search_path = pg_catalog");
  const find = await readTablesIn(session, listNames(statements), path);
  const withoutSecrets = mayWriteSecret ? await findTablesWithoutSecrets(session, entry) : [];
  const shown = request.isUndo ? null : await refuseShown(session, request, { find, path });
  await session.query("ROLLBACK");

  const secret = findWrittenSecret(visits, toKnownTables(request, find, withoutSecrets));
  if (secret !== null) return refuseSecret(secret);

  const tables = [...new Set(names.flatMap((name) => find(name) ?? []))];
  return shown ?? checkMigration(entry, statements, find) ?? offerColumns(request, { find, tables }, found);
}

/** The parser has refused all other secrets that the text shows. */
const reliesOnListedTable = ({ entry }: Request, visits: readonly Visit[]): boolean =>
  entry.tablesWithoutSecrets !== undefined && findWrittenSecret(visits, { isWithoutSecrets: () => false }) !== null;

function toKnownTables({ statements }: Request, find: FindTable, withoutSecrets: readonly TableName[]): KnownTables {
  // DDL could give the name of a listed table to another one.
  const keepsNames = statements.every(({ kind, hasHiddenCode }) => kind !== "ddl" && !hasHiddenCode);
  return {
    findColumns: (name) => find(name)?.columns.map((column) => column.name),
    isWithoutSecrets(written) {
      const table = find(written);
      return keepsNames && withoutSecrets.some(({ schema, name }) => schema === table?.schema && name === table.name);
    },
  };
}

/** Default privileges grant all of a new partition or view, long after `doctor` has run. */
async function refuseShown(
  session: Session,
  { entry, statements, session: planned }: Request,
  tables: Omit<Catalog, "hidden">,
): Promise<Refusal | null> {
  if ((entry.hiddenColumns ?? []).length === 0) return null;
  const catalog = { ...tables, asOwner: planned?.asOwner, hidden: await readHiddenColumns(session, entry) };

  for (const [at, statement] of statements.entries()) {
    // The script may mend the grants itself. Its transaction checks the rest.
    if (statement.command === "REVOKE") return null;

    // Earlier DDL may add or rename the columns that later DDL names.
    const isKnown = !onlyDefines(statement) || statements.slice(0, at).every(({ kind }) => kind !== "ddl");
    const shown = findDetached(statement, catalog) ?? (isKnown ? await findShown(session, statement, catalog) : null);
    if (shown === null) continue;

    const message = visible(`The statement at line ${statement.line} ${shown.why}.`);
    if (shown.toMend.length === 0) return refuse("sql-refused", message, "Use only columns that are not hidden.");

    const init = `countersign init --add database-grants --name ${entry.name}`;
    const hint = `Request this first: ${formatMendingSql(shown.toMend)} Or an admin runs the SQL of ${init}`;
    return refuse("target-refuses", message, visible(hint));
  }
  return checkNewPartitions(session, { entry, statements }, catalog);
}

function offerColumns(
  { entry, text, login, statements, session, name }: Request,
  { find, tables }: { readonly find: FindTable; readonly tables: readonly Table[] },
  found: Inspected,
): Inspected {
  if (session?.asOwner) return found;

  const partial = tables.filter(({ columns }) => new Set(columns.map(({ canRead }) => canRead)).size > 1);
  if (partial.length === 0) return isRefusal(found) && entry.hiddenColumns ? nameUnreadable(found, tables) : found;
  const hidden = partial.flatMap(({ fullName, columns }) =>
    columns.flatMap(({ quoted, canRead }) => (canRead ? [] : `${fullName}.${quoted}`)),
  );
  const mayNot = `may not read ${visible(formatList(hidden, 10))}`;
  const mend = name === undefined ? [] : [`Admin: correct the columns of ${name} in namedQueries.`];
  const hint = visible([...mend, ...partial.slice(0, 3).map(formatPermitted)].join(" "));
  // DDL may change the columns or their grants first.
  const statement = statements.some(({ kind }) => kind === "ddl") ? text : expandStars(text, find);
  if (statement === text) return isRefusal(found) ? refuse(found.code, `${found.message} It ${mayNot}.`, hint) : found;
  const refusal = refuse("target-refuses", `The bot's ${login} login ${mayNot}, so the database refuses “*”.`, hint);
  // Whoever may run a named query may not be allowed SQL of their own, and its text has no values.
  if (name !== undefined) return refusal;
  return withFixes([{ statement, script: null, query: null, values: null }], refusal);
}

/** `init` revokes a view over a hidden column, and to grant it again would show that column. */
function nameUnreadable(refusal: Refusal, tables: readonly Table[]): Refusal {
  const names = tables.flatMap(({ fullName, columns }) => (columns.some(({ canRead }) => canRead) ? [] : fullName));
  if (names.length === 0) return refusal;
  const message = `${refusal.message} It may read nothing of ${visible(formatList(names, 10))}.`;
  return refuse(refusal.code, message, "Admin: of a view over hidden columns, grant only the other columns.");
}

function formatPermitted({ fullName, columns }: Table): string {
  const permitted = columns.filter(({ canRead }) => canRead).map(({ quoted }) => quoted);
  return `Of ${fullName} it may read ${formatList(permitted, 40)}.`;
}
