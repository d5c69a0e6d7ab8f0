// Parses the arguments that `can-i` takes for `sql` and the `db` commands.

import { examplePart } from "../../core/hint.ts";
import { longSqlKinds, longSqlRisks } from "../../core/policy/risk.ts";
import type { SimulatedCommand } from "../../core/ports/requests.ts";
import { isDatabaseVerb, sqlKinds, sqlVerb } from "../../core/records/sql.ts";
import { type Refusal, refuse, withWrongValue } from "../../core/refusal.ts";
import { flag } from "../../core/verbs/params.ts";

export const canIDatabaseParams = {
  database: flag({ usage: "NAME", summary: "for sql and db: the database" }),
  sql: flag({
    usage: "KIND",
    summary: "for sql: read, write, ddl, concurrently, vacuum, vacuum-full or batches; read if left out",
  }),
  maxRows: flag({ usage: "N", summary: "for sql: the bound on rows; 1 if left out" }),
};

type DatabaseArgs = Readonly<Record<"database" | "sql" | "maxRows" | "name", string | undefined>>;

export function canIDatabaseArgs(
  verb: string,
  { database, sql, maxRows, name }: DatabaseArgs,
): Partial<Pick<SimulatedCommand, "args" | "sql">> | Refusal {
  const bad = (message: string) =>
    refuse("bad-argument", message, examplePart("can-i sql orders --sql write --max-rows 3"));
  if (verb !== sqlVerb && (sql ?? maxRows) !== undefined) return bad("Only sql takes --sql and --max-rows.");
  if (!isDatabaseVerb(verb)) return database === undefined ? {} : bad("Only sql and db take --database.");
  const args = { ...(database && { database }), ...(name && { query: name.toLowerCase() }) };
  if (verb !== sqlVerb) return { args };
  if (name !== undefined)
    return (sql ?? maxRows) === undefined ? { args } : bad("The entry of a named query fixes --sql and --max-rows.");
  const risk = longSqlRisks.find((one) => one === sql?.toLowerCase());
  const kind = risk ? longSqlKinds[risk] : sqlKinds.find((one) => one === (sql?.toLowerCase() ?? "read"));
  if (kind === undefined)
    return withWrongValue(
      sql,
      bad(`--sql takes read, write, ddl, concurrently, vacuum, vacuum-full or batches, not “${sql}”.`),
    );
  if (!/^\d{1,9}$/.test(maxRows ?? "1"))
    return withWrongValue(maxRows, bad(`--max-rows takes a number, not “${maxRows}”.`));
  return { args, sql: { kind, rows: Number(maxRows ?? 1), ...(risk && { risk }) } };
}
