// Finds the ownership or right that a statement needs, and that its role lacks.

import type { Node } from "../../statements/nodes.ts";
import { as, nameParts, ofType, relationName } from "../../statements/tree.ts";
import { select } from "../catalog.ts";
import { isRelationType } from "./drop.ts";
import { creationSchema } from "./follow.ts";
import { createdRelation, type Parsed } from "./missing.ts";
import { type Failure, findTable, findType, resolveId, type Script } from "./script.ts";

export async function checkRights(script: Script, parsed: Parsed): Promise<Failure | null> {
  if (script.unsure.has("rights")) return null;
  // The catalog was asked for the login's rights on rows, and not for the owner's.
  if (script.asOwner && parsed.statement.kind !== "ddl") return null;
  const checks =
    parsed.statement.kind === "ddl" ? [checkOwner, checkEnumOwner, checkSchema] : [checkTables, checkSetval];
  for (const check of checks) {
    const failure = await check(script, parsed);
    if (failure !== null) return failure;
  }
  return null;
}

/** The first table of a statement whose row security is sure to apply to it. The server finds the others when it runs. */
export async function findFiltered(script: Script, { statement }: Parsed): Promise<string | null> {
  const { kind, canExplain, writes, reads } = statement;
  if (script.asOwner || script.unsure.has("rights") || kind === "ddl" || !canExplain) return null;

  for (const name of [...writes.map(({ relation }) => relation), ...reads]) {
    const table = await findTable(script, name);
    if (table?.isFiltered) return table.name;
  }
  return null;
}

/** Without a `role`, it is the login that lacks it. */
async function lacks({ session }: Script, right: string, object: string, role?: string): Promise<Failure> {
  const query = "SELECT quote_ident(coalesce(($1::name[])[1], current_user)) AS name";
  const [grantee] = await select<{ name: string }>(session, query, role === undefined ? [] : [role]);
  const privilege = right.toUpperCase();
  return {
    why: `${role ?? "the bot's login"} lacks the right ${privilege} on ${object}`,
    hint: `Admin: run GRANT ${privilege} ON ${object} TO ${grantee?.name};`,
    isAboutRights: true,
  };
}

const notOwner = (
  script: Script,
  { name, owner }: { readonly name: string; readonly owner: string },
  what = "DDL",
): Failure => ({
  why: `${name} belongs to ${owner}, and ${what} runs as ${script.owner ?? "the bot's login"}`,
  hint: `Admin: grant ${owner} to the writing login, and name it as “owner” in the database's entry.`,
  isAboutRights: true,
});

/** Policies and triggers are left out: some hosted services let others manage them. */
const needsOwner = /^(AlterTable|Index|Rename|AlterSeq|AlterObjectSchema|View|Rule|Comment)Stmt$/;

async function checkOwner(script: Script, { statement, root }: Parsed): Promise<Failure | null> {
  const isDrop = root.type === "DropStmt" && isRelationType(root.node.removeType);
  const parents = root.type === "CreateStmt" ? (root.node.inhRelations ?? []) : [];
  const owned = isDrop || needsOwner.test(root.type) ? statement.defines : [];
  for (const name of [...owned, ...parents.map((parent) => relationName(as("RangeVar", parent)))]) {
    const schema = root.type === "ViewStmt" ? creationSchema(script, name) : name.schema;
    const table = await findTable(script, { ...name, schema });
    if (table !== null && !table.isOwned && !(isDrop && table.isSchemaOwned)) return notOwner(script, table);
  }
  return null;
}

const ddlRole = "coalesce(($2::name[])[1], current_user)";

async function selectAsOwner({ session, owner }: Script, query: string, value: string) {
  return (
    await select<{ name: string; owner: string }>(session, query, [value], owner === undefined ? [] : [owner])
  )[0];
}

async function checkEnumOwner(script: Script, { root }: Parsed): Promise<Failure | null> {
  if (root.type !== "AlterEnumStmt") return null;
  const { id } = await findType(script, { names: root.node.typeName ?? [] });
  const query = `SELECT oid::regtype::text AS name, typowner::regrole::text AS owner FROM pg_type
    WHERE oid = ANY ($1::oid[]) AND NOT pg_has_role(${ddlRole}, typowner, 'USAGE')`;
  const type = await selectAsOwner(script, query, id ?? "0");
  return type === undefined ? null : notOwner(script, type);
}

async function checkSchema(script: Script, { statement, root }: Parsed): Promise<Failure | null> {
  const created = createdRelation(root);
  if (created === undefined || statement.temporary !== undefined) return null;
  const query = `SELECT nspname AS name FROM pg_namespace
    WHERE nspname = ANY ($1::name[]) AND NOT has_schema_privilege(${ddlRole}, oid, 'CREATE')`;
  const schema = await selectAsOwner(script, query, creationSchema(script, relationName(created)));
  return schema === undefined ? null : lacks(script, "create", `schema ${schema.name}`, script.owner);
}

/** The server checks no right for a WITH query that nobody uses. */
async function checkTables(script: Script, { statement, root }: Parsed): Promise<Failure | null> {
  const from = root.type === "SelectStmt" ? (root.node.fromClause ?? []) : [];
  const read = from.flatMap((item) => as("RangeVar", item) ?? []).map(relationName);
  const needed = [
    ...statement.writes.filter(({ operation }) => operation !== "merge"),
    ...("withClause" in root.node ? [] : read).map((relation) => ({ relation, operation: "select" })),
  ];
  for (const { relation, operation } of needed) {
    const table = await findTable(script, relation);
    if (table !== null && !table.rights.includes(operation)) return lacks(script, operation, table.name);
  }
  for (const relation of statement.defines) {
    const view = await findTable(script, relation);
    if (view !== null && !view.mayRefresh) return notOwner(script, view, "a refresh");
  }
  return null;
}

/** Only a call that is sure to be reached counts. */
async function checkSetval(script: Script, { root, visits }: Parsed): Promise<Failure | null> {
  if (root.type !== "SelectStmt" || script.unsure.has("dependents") || script.dropped.size > 0) return null;
  const { targetList = [], fromClause, whereClause, groupClause, havingClause, limitCount } = root.node;
  const hasMax = ofType(visits, "FuncCall").some(({ node }) => nameParts(node.funcname).at(-1) === "max");
  if (whereClause || groupClause || havingClause || limitCount || (fromClause && !hasMax)) return null;
  for (const target of targetList) {
    const id = await findSequence(script, argumentsOf("setval", as("ResTarget", target)?.val)[0]);
    if (id === null) continue;
    const query = `SELECT id::regclass::text AS name FROM unnest($1::oid[]) id WHERE NOT has_table_privilege(id, 'UPDATE')`;
    const [sequence] = await select<{ name: string }>(script.session, query, [id]);
    if (sequence !== undefined) return lacks(script, "update", `sequence ${sequence.name}`);
  }
  return null;
}

function argumentsOf(name: string, node: Node | undefined): readonly Node[] {
  const { funcname, args = [] } = as("FuncCall", node) ?? {};
  return [name, `pg_catalog.${name}`].includes(nameParts(funcname).join(".")) ? args : [];
}

const literalOf = (node: Node | undefined) => as("A_Const", as("TypeCast", node)?.arg ?? node)?.sval?.sval;

async function findSequence(script: Script, node: Node | undefined): Promise<string | null> {
  const name = literalOf(node);
  if (name !== undefined) return resolveId(script, "to_regclass($1)", [name]);
  const column = argumentsOf("pg_get_serial_sequence", node).flatMap((one) => literalOf(one) ?? []);
  return column.length === 2
    ? resolveId(script, "to_regclass(pg_catalog.pg_get_serial_sequence($1, $2))", column)
    : null;
}
