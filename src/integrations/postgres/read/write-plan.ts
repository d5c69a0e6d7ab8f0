// Decides whether the writing login may explain writes for a read. The server plans a write only for a role that may run it.
// Planning must call nobody's code, and its estimates must come only from what the reading login may read.

import { listAt } from "../../../core/json/json.ts";
import { tryJson } from "../../../core/json/read-json.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { type SqlSession, sessionSettings } from "../../../core/sql/session.ts";
import type { SqlStatement } from "../../../core/sql/statements.ts";
import { formatSqlName } from "../../../core/sql/table-uses.ts";
import { beginReadOnly } from "../inspect/explain.ts";
import { readFacts } from "../inspect/facts.ts";
import type { Connector, Session } from "../port.ts";
import { QueryError } from "../query-error.ts";
import { setLocal } from "../session/set-local.ts";
import { sqlParser } from "../statements/index.ts";

const withinMs = 10_000;

const refusePlan = (why: string): Refusal =>
  refuse(
    "sql-refused",
    `Only the writing login can explain a write, and ${why}.`,
    "EXPLAIN a SELECT with the same WHERE. That shows how its rows are found.",
  );

/** Before anybody is asked. */
export async function checkWritePlan(
  connector: Connector,
  input: SqlSession & { readonly text: string },
): Promise<Refusal | null> {
  const { name, logins } = connector.entry;
  if (logins.write === undefined) return refusePlan(`database ${name} has none`);
  try {
    return await connector.withSession({ login: "write", withinMs }, async (session) => {
      await beginReadOnly(session, withinMs);
      await setLocal(session, sessionSettings(input));
      const refusal = await checkMayExplain(connector, session, input.text);
      await session.query("ROLLBACK");
      return refusal;
    });
  } catch (error) {
    if (!(error instanceof QueryError)) throw error;
    return refusePlan(`it can't read the catalog: ${error.message}`);
  }
}

/** In an open transaction of the writing login, whose settings it leaves as they are. Throws `QueryError`. */
export async function checkMayExplain({ entry }: Connector, session: Session, text: string): Promise<Refusal | null> {
  const statements = await readExplained(text, entry);
  if (isRefusal(statements)) return statements;
  const { rows } = await session.query("SELECT pg_catalog.array_to_json(pg_catalog.current_schemas(true))");
  await session.query("SAVEPOINT catalog");
  await session.query("SET LOCAL search_path = pg_catalog");
  const path = listAt(tryJson(rows[0]?.[0] ?? "")).map(String);
  const {
    canPlan,
    tables,
    missing: [absent],
  } = await readFacts(session, { login: "write", text, statements }, path);
  const values = [JSON.stringify(tables.map(({ name }) => name)), entry.logins.read?.user ?? ""];
  const [wider] = (await session.query(widerRightsQuery, { values })).rows;
  await session.query("ROLLBACK TO catalog");
  if (absent !== undefined)
    return {
      ...refuse(
        "sql-invalid",
        `There is no table ${formatSqlName(absent.relation)}.`,
        "Check its spelling, and write its schema.",
      ),
      cause: "no-such-name",
    };
  if (!canPlan) return refusePlan("planning this one could run a function or a rule, or ask another server");
  return wider === undefined ? null : refusePlan(`it may see more of ${wider[0]} than the reading login`);
}

async function readExplained(text: string, entry: Connector["entry"]): Promise<readonly SqlStatement[] | Refusal> {
  const all = await sqlParser.readStatements(text, { entry });
  if (isRefusal(all)) return all;
  const writes = all.flatMap((one) => (one.explainedWrite === undefined ? [] : [{ ...one, ...one.explainedWrite }]));
  if (writes.length === all.length) return writes;
  return refuse("sql-refused", "EXPLAIN of a write can't go with other reads.", "Send it by itself.");
}

/** Of the tables `$1`, one whose statistics the planner would use for this login, and not for the role `$2`. */
const widerRightsQuery = `
SELECT name FROM json_array_elements_text($1) AS name
  LEFT JOIN (pg_class c JOIN pg_namespace n ON n.oid = relnamespace) ON format('%I.%I', nspname, relname) = name
WHERE c.oid IS NULL OR relrowsecurity AND NOT row_security_active(c.oid) OR EXISTS (
  SELECT FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 AND has_column_privilege(c.oid, attnum, 'SELECT')
    AND NOT (has_column_privilege($2::name, c.oid, attnum, 'SELECT') AND has_schema_privilege($2::name, n.oid, 'USAGE')))
ORDER BY name LIMIT 1`;
