// Says what in SQL a rule's bound on rows can't cover, and which `can-i` asks about denied SQL.

import { countedRows } from "../../changes/database-places.ts";
import type { Plan } from "../../core/records/plan.ts";
import { findSql, type SqlInput } from "../../core/records/sql.ts";
import type { Refusal } from "../../core/refusal.ts";
import { findLongRisk } from "../../core/sql/long-work.ts";
import { formatList } from "../../core/text/format-list.ts";
import { visible } from "../../core/text/visible.ts";

const canI = /Details: `\/ops can-i sql([^`]*)`/;

/** Returns any other denial as it is. */
export function withSqlHint(denial: Refusal, { changes }: Pick<Plan, "changes">): Refusal {
  const sql = findSql(changes);
  if (sql === null) return denial;
  // The catalog is read only for a text that the rules permit. `can-i` does not read it, and would answer yes.
  const isForCatalog = sql.definitions !== undefined;
  const uncounted =
    countedRows(sql) === null && (isForCatalog || denial.code === "over-limit") ? listUncounted(sql) : [];
  const names = visible(formatList(uncounted, 4)).replaceAll("`", "'");
  const hint = denial.hint.replace(canI, (_, agent: string) =>
    uncounted.length > 0
      ? `No bound on rows covers ${names}. An admin can add a rule without one.`
      : `Details: \`/ops can-i sql ${sql.database} ${formatFlags(sql)}${agent}\``,
  );
  return { ...denial, hint };
}

function listUncounted({ kind, uncounted = [], hiddenCode = [], tables }: SqlInput): readonly string[] {
  const foreign = tables.filter(({ isForeign }) => isForeign).map(({ name }) => `the foreign table ${name}`);
  return [...new Set(kind === "ddl" ? ["DDL"] : [...uncounted, ...hiddenCode, ...foreign])];
}

const formatFlags = ({ name, kind, maxRows, ...work }: SqlInput): string =>
  name === undefined
    ? `--sql ${findLongRisk(work) ?? kind}${maxRows === null ? "" : ` --max-rows ${maxRows}`}`
    : `--name ${name}`;
