// The one check of a statement against hidden columns. It runs before the card, and again after DDL in the same script.

import type { SqlTable } from "../../../core/sql/input.ts";
import { isBlock } from "../../../core/sql/session.ts";
import type { SqlStatement } from "../../../core/sql/statements.ts";
import { formatList } from "../../../core/text/format-list.ts";
import { type CatalogFacts, readFacts } from "../inspect/facts.ts";
import type { Session } from "../port.ts";
import { as, nameParts, ofType, relationName, type Visit } from "../statements/tree.ts";
import { readNodes } from "../statements/value-flow.ts";
import type { Exposure, HiddenColumns } from "./exposure.ts";
import { statisticsViews } from "./queries.ts";
import type { FindTable, Table } from "./tables.ts";

export interface Shown {
  /** It follows “The statement”. */
  readonly why: string;
  /** Empty if no grant mends it. */
  readonly toMend: readonly Exposure[];
}

export interface Catalog {
  readonly hidden: HiddenColumns;
  readonly find: FindTable;
  /** The login's `search_path`. */
  readonly path: readonly string[];
  /** Hidden columns don't bind such a script, as its card says. */
  readonly asOwner?: boolean | undefined;
}

export const isCopy = ({ command }: SqlStatement): boolean => /(?:CREATE TABLE AS|SELECT INTO)$/.test(command);

export const onlyDefines = (statement: SqlStatement): boolean =>
  statement.kind === "ddl" && statement.writes.length === 0 && !isCopy(statement) && !isBlock(statement);

/** The session needs `search_path = pg_catalog`. */
export async function findShown(session: Session, statement: SqlStatement, catalog: Catalog): Promise<Shown | null> {
  const { kind, explainedWrite, text } = statement;
  if (onlyDefines(statement)) return findConversion(statement, catalog);
  if (catalog.asOwner) return null;

  const open = catalog.hidden.exposures.filter((one) => one.kind !== "view-column");
  const own = open.filter(({ isOwn }) => isOwn || explainedWrite !== undefined);
  if (own.length === 0 && !isCopy(statement)) return null;

  const toMend = (found: readonly Exposure[]) => open.filter((one) => found.some((it) => it.relation === one.relation));
  if (isBlock(statement)) return { why: `is a DO block, which could read ${formatOpen(own)}`, toMend: toMend(own) };

  // For the writing login, the facts name every function whose body the bot can't follow.
  const statements = [{ ...statement, ...explainedWrite }];
  const facts = await readFacts(session, { login: "write", text, statements }, catalog.path);
  const { tables } = facts;

  const read = own.filter((exposure) => mayRead(statement, exposure, { ...catalog, tables }));
  if (read.length > 0) return { why: `reads ${formatOpen(read)}`, toMend: toMend(read) };

  const statistics = tables.find(({ name }) => statisticsViews.includes(name))?.name;
  if (statistics !== undefined && isCopy(statement))
    return { why: `copies from ${statistics}, which has values of hidden columns`, toMend: [] };

  const analyzed = own.filter(({ hasStatistics }) => hasStatistics);
  if (statistics !== undefined && analyzed.length > 0)
    return { why: `reads ${statistics}, which has values of ${formatOpen(analyzed)}`, toMend: toMend(analyzed) };

  const called = kind === "read" ? facts.hiddenCode : listCalled(facts);
  if (own.length === 0 || called.length === 0) return null;
  return { why: `calls ${formatList(called, 3)}, which could read ${formatOpen(own)}`, toMend: toMend(own) };
}

/** Only what the statement itself calls. A table's triggers and defaults are not the requester's choice. */
function listCalled({ findings }: CatalogFacts): readonly string[] {
  return (findings?.hiddenFunctions ?? []).filter(({ line, name }) => line === `${name}()`).map(({ line }) => line);
}

export function formatOpen(exposures: readonly Exposure[]): string {
  const relations = [...new Set(exposures.map(({ relation }) => relation))];
  return `${formatList(relations, 10)}, where the grants don't hide the hidden columns`;
}

/** Harmless is only a write that returns nothing, and names no other columns than the permitted ones of its table. */
function mayRead(
  statement: SqlStatement,
  exposure: Exposure,
  { hidden, find, tables }: Catalog & { readonly tables: readonly SqlTable[] },
): boolean {
  const uses = tables.filter(({ name }) => name === exposure.relation);
  if (uses.length === 0) return false;

  const returnsRows = statement.kind === "read" || statement.hasReturning;
  const isSelected = uses.some(({ operation }) => operation === "select");
  if (returnsRows || isSelected || exposure.kind !== "table" || exposure.isInKey) return true;

  // A view gives its columns other names.
  if (tables.some(({ name }) => hidden.views.includes(name))) return true;

  // A cascade, or a write to the parent, reads nothing with the rights on this table.
  const target = statement.writes
    .map(({ relation }) => find(relation))
    .find((one) => one?.fullName === exposure.relation);
  return target !== undefined && !namesOnlyPermitted(readNodes(statement.text), target, hidden);
}

/** The owner can fill any column from a hidden one, by `ALTER COLUMN … TYPE … USING`. */
function findConversion({ text }: SqlStatement, { hidden, find }: Catalog): Shown | null {
  const visits = readNodes(text);
  const [root] = ofType(visits, "AlterTableStmt");
  const table = root && find(relationName(root.node.relation));
  if (table === undefined) return null;

  const names = listHiddenNames(table, hidden);
  const copying = ofType(visits, "AlterTableCmd").find((command) => {
    const { subtype, name = "" } = command.node;
    // Only its expression tells that a generated column has hidden values.
    if (subtype === "AT_DropExpression") return names.includes(name);
    if (subtype !== "AT_AlterColumnType" || names.includes(name)) return false;

    const parts = visits.filter((visit) => isWithin(visit, command));
    return names.length > 0 && !namesOnlyPermitted(parts, table, hidden);
  });
  if (copying === undefined) return null;
  return { why: `may leave values of a hidden column in ${table.fullName}.${copying.node.name}`, toMend: [] };
}

const isWithin = ({ parent }: Visit, ancestor: Visit): boolean =>
  parent !== null && (parent === ancestor || isWithin(parent, ancestor));

export const listHiddenNames = ({ fullName }: Table, { columns }: HiddenColumns): readonly string[] =>
  columns.filter(({ relation }) => relation === fullName).map(({ name }) => name);

/** Any other name may stand for the whole row, or for a function of it. */
function namesOnlyPermitted(visits: readonly Visit[], table: Table, hidden: HiddenColumns): boolean {
  const hiddenNames = listHiddenNames(table, hidden);
  const permitted = table.columns.map(({ name }) => name).filter((name) => !hiddenNames.includes(name));
  return ofType(visits, "ColumnRef").every(({ node: { fields } }) => {
    const isStar = as("A_Star", fields?.at(-1)) !== undefined;
    return !isStar && permitted.includes(nameParts(fields).at(-1) ?? "");
  });
}
