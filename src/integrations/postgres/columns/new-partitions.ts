// Foresees that default privileges will grant all of a new partition, so that nobody approves what would be rolled back.

import type { DatabaseEntry } from "../../../core/config/databases.ts";
import { type Refusal, refuse } from "../../../core/refusal.ts";
import type { SqlStatement } from "../../../core/sql/statements.ts";
import { visible } from "../../../core/text/visible.ts";
import { select } from "../inspect/catalog.ts";
import type { Session } from "../port.ts";
import { as, ofType, relationName } from "../statements/tree.ts";
import { readNodes } from "../statements/value-flow.ts";
import { formatMendingSql, listUsers, type OpenGrant } from "./exposure.ts";
import { type Catalog, listHiddenNames } from "./shown.ts";

const granteesQuery = `SELECT DISTINCT format('%I.%I', ($1::text[])[1], ($2::text[])[1]) AS relation, quote_ident(rolname) AS login
FROM pg_default_acl, aclexplode(defaclacl) JOIN pg_roles r ON r.oid = grantee
WHERE defaclobjtype = 'r' AND privilege_type = 'SELECT' AND rolname = ANY ($4::name[])
  AND pg_get_userbyid(defaclrole) = coalesce(($3::name[])[1], current_user)
  AND defaclnamespace IN (SELECT 0 UNION SELECT oid FROM pg_namespace WHERE nspname = ($1::text[])[1]) ORDER BY 2`;

/** The SQL of `init` grants them too. */
const systemColumns: readonly string[] = ["tableoid", "cmax", "xmax", "cmin", "xmin", "ctid"];

/** After these, only the transaction can tell what the grants are. */
const mayChangeGrants = ({ command, hasHiddenCode }: SqlStatement): boolean =>
  hasHiddenCode || ["REVOKE", "DROP TABLE", "ALTER DEFAULT PRIVILEGES"].includes(command);

export async function checkNewPartitions(
  session: Session,
  { entry, statements }: { readonly entry: DatabaseEntry; readonly statements: readonly SqlStatement[] },
  { hidden, find, path }: Catalog,
): Promise<Refusal | null> {
  if (statements.some(mayChangeGrants)) return null;

  const opened: OpenGrant[] = [];
  for (const { node } of statements.flatMap(({ text }) => ofType(readNodes(text), "CreateStmt"))) {
    const created = relationName(node.relation);
    const schema = created.schema ?? path.find((name) => !name.startsWith("pg_"));
    const parent = find(relationName(as("RangeVar", node.inhRelations?.[0])));
    if (node.partbound === undefined || schema === undefined || parent === undefined || find(created)) continue;

    const hiddenNames = listHiddenNames(parent, hidden);
    if (hiddenNames.length === 0) continue;

    const creator = entry.owner === undefined ? [] : [entry.owner];
    const lists = [[schema], [created.name], creator, listUsers(entry)];
    const grantees = await select<{ relation: string; login: string }>(session, granteesQuery, ...lists);

    const others = parent.columns.filter(({ name }) => !hiddenNames.includes(name));
    const harmless = [...others.map(({ quoted }) => quoted), ...systemColumns];
    opened.push(...grantees.map((grantee) => ({ ...grantee, harmless, isPublic: false })));
  }

  if (opened.length === 0) return null;
  return refuse(
    "target-refuses",
    "Default privileges would let the bot's logins read the hidden columns of a new partition.",
    visible(`Put this at the end of the SQL: ${formatMendingSql(opened)}`),
  );
}
