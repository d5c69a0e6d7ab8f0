// Marks the columns of a result that are made from a secret's column, so that redaction knows them under any name.
// It goes by the names in the text, so it prevents accidents only. docs/integrations/postgresql.md#columns-that-nobody-reads has the protection.

import type { SqlRows } from "../../../core/sql/output.ts";
import { isSensitiveColumn, isValueColumn } from "../../../core/sql/secret-columns.ts";
import type { SqlContext } from "../../../core/sql/statements.ts";
import type { QueryResult, Session } from "../port.ts";
import { loadParser } from "../statements/library.ts";
import type { Node, ResTarget } from "../statements/nodes.ts";
import { as, nameParts, ofType, type Visit } from "../statements/tree.ts";
import { isJsonKey, listOutputs, listValueNodes, literalOf, readNodes } from "../statements/value-flow.ts";
import { listSecretKeys, showsKeys } from "./settings.ts";
import { findTablesWithoutSecrets } from "./without-secrets.ts";

type Columns = SqlRows["columns"];
/** For a name in the statement, the sensitive columns or keys that it stands for. */
type Sources = Map<string, readonly string[]>;

/** What is followed through a statement: the names of columns, or the keys of settings. */
interface Trace {
  readonly sources: Sources;
  /** What a column of this name is made from by itself. */
  readonly own: (name: string) => readonly string[];
}

/** Call it before the statement, since a result of too many bytes closes the connection. */
export async function traceSources(
  session: Pick<Session, "query">,
  text: string,
  { entry = {}, values }: SqlContext = {},
): Promise<(columns: QueryResult["columns"]) => Columns> {
  await loadParser();
  const visits = readNodes(text);
  const [root] = visits;
  const lists = root === undefined ? [] : listArms(root, visits).map(listOutputs);
  if (lists.flat().length === 0) return (columns) => columns;

  const secretKeys = listSecretKeys(visits, values);
  const ofColumns: Trace = {
    sources: await findWholeRows(session, visits),
    own: (name) => (isSensitiveColumn(name) ? [name] : []),
  };
  const ofKeys: Trace = { sources: new Map(), own: (name) => (isValueColumn(name) ? secretKeys : []) };
  addAliases(ofColumns, visits);
  addAliases(ofKeys, visits);
  const withoutSecrets = await findTablesWithoutSecrets(session, entry);

  return (columns) => {
    const hasOwnKeys = showsKeys(visits, values, columns);
    return columns.map(({ name, typeOid, tableOid }, at) => {
      const targets = lists.map((list) => targetAt(list, at, columns.length));
      const column = { name, typeOid, sources: follow(ofColumns, name, targets) };
      if (withoutSecrets.some(({ oid }) => oid === tableOid)) return { ...column, isWithoutSecrets: true };

      const keys = follow(ofKeys, name, targets);
      return keys.length === 0 ? column : { ...column, keys, hasOwnKeys };
    });
  };
}

/** `targets` has the column's expression in each part of a UNION, or undefined where a `*` stands for it. */
function follow(trace: Trace, name: string, targets: readonly (ResTarget | undefined)[]): readonly string[] {
  const byName = [...trace.own(name), ...(trace.sources.get(name) ?? [])];
  return [...new Set(targets.flatMap((target) => (target === undefined ? byName : findSources(target.val, trace))))];
}

/** The parts of a UNION, or else the statement itself. */
function listArms(query: Visit, visits: readonly Visit[]): readonly Visit[] {
  const arms = visits.filter(({ parent, field }) => parent === query && (field === "larg" || field === "rarg"));
  return arms.length === 0 ? [query] : arms.flatMap((arm) => listArms(arm, visits));
}

const isStar = ({ val }: ResTarget): boolean =>
  as("A_Star", (as("ColumnRef", val)?.fields ?? as("A_Indirection", val)?.indirection)?.at(-1)) !== undefined;

/** Undefined from the first `*` to the last. */
function targetAt(list: readonly ResTarget[], at: number, count: number): ResTarget | undefined {
  if (!list.slice(0, at + 1).some(isStar)) return list[at];
  return list.slice(at - count).some(isStar) ? undefined : list.at(at - count);
}

function findSources(value: Node | undefined, { sources, own }: Trace): readonly string[] {
  return listValueNodes(value).flatMap((visit) => {
    const name = nameOf(visit);
    return [...own(name), ...(sources.get(name) ?? []), ...(losesNames(visit) ? (sources.get(`${name}.*`) ?? []) : [])];
  });
}

function nameOf(visit: Visit): string {
  if (visit.type === "ColumnRef") return nameParts(visit.node.fields).at(-1) ?? "";
  if (visit.type === "A_Indirection") return nameParts(visit.node.indirection).at(-1) ?? "";
  return (isJsonKey(visit) && literalOf(visit)) || "";
}

/** For a whole row. As JSON or as `t.*` it keeps its columns' names, by which redaction goes. */
function losesNames({ type, parent }: Visit): boolean {
  if (type !== "ColumnRef" || parent?.type === "A_Indirection") return false;
  if (parent?.type === "FuncCall") return !nameParts(parent.node.funcname).join().includes("json");
  return parent?.type !== "ResTarget" || !isStar(parent.node);
}

/** Of any schema, and without booleans and times. It holds under any `search_path`. */
const columnsQuery = `SELECT DISTINCT relname, attname FROM pg_catalog.pg_class c
JOIN pg_catalog.pg_attribute ON attrelid OPERATOR(pg_catalog.=) c.oid
WHERE pg_catalog.jsonb_exists($1, relname::pg_catalog.text) AND atttypid OPERATOR(pg_catalog.<>) ALL ('{16,1082,1114,1184}')`;

/** The row of a subquery or WITH query may have the columns of any table. */
async function findWholeRows(session: Pick<Session, "query">, visits: readonly Visit[]): Promise<Sources> {
  const tables = ofType(visits, "RangeVar").map(({ node }) => [node.alias?.aliasname ?? node.relname, node.relname]);
  const subqueries = ofType(visits, "RangeSubselect").map(({ node }) => [node.alias?.aliasname]);
  const names = new Set(visits.filter(losesNames).map(nameOf));
  const used = [...tables, ...subqueries].filter(([alias = ""]) => names.has(alias));
  const sources: Sources = new Map();
  if (used.length === 0) return sources;
  const { rows } = await session.query(columnsQuery, { values: [JSON.stringify(tables.map(([, name]) => name))] });
  for (const [alias, table] of used) {
    const own = rows.filter(([name]) => name === table);
    const columns = (own.length > 0 ? own : rows).map(([, column]) => column ?? "");
    add(sources, `${alias}.*`, columns.filter(isSensitiveColumn));
  }
  return sources;
}

/** An alias may be made from another, so this repeats until nothing is added. */
function addAliases(trace: Trace, visits: readonly Visit[]): void {
  const aliases = visits.flatMap((query) =>
    listOutputs(query).flatMap((target, at) =>
      isStar(target)
        ? []
        : { name: listGivenNames(query)[at] ?? target.name ?? defaultName(target.val), value: target.val },
    ),
  );
  for (let added = true; added;)
    added = aliases.map(({ name, value }) => add(trace.sources, name, findSources(value, trace))).includes(true);
}

function listGivenNames({ parent }: Visit): readonly string[] {
  if (parent?.type === "CommonTableExpr") return nameParts(parent.node.aliascolnames);
  return parent?.type === "RangeSubselect" ? nameParts(parent.node.alias?.colnames) : [];
}

function defaultName(value: Node | undefined): string {
  const cast = as("TypeCast", value);
  if (cast !== undefined) return defaultName(cast.arg);
  const name = nameParts(as("FuncCall", value)?.funcname ?? as("ColumnRef", value)?.fields).at(-1);
  return name ?? (as("CoalesceExpr", value) === undefined ? "?column?" : "coalesce");
}

/** Returns whether any was new. */
function add(sources: Sources, name: string, more: readonly string[]): boolean {
  const before = sources.get(name) ?? [];
  const after = [...new Set([...before, ...more])];
  sources.set(name, after);
  return after.length > before.length;
}
