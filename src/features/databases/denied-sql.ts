// Says what in SQL a rule's bound on rows can't cover, and which `can-i` asks about denied SQL.

import { countedRows } from "../../changes/database-places.ts";
import type { Hint } from "../../core/hint.ts";
import type { Plan } from "../../core/records/plan.ts";
import { findSql, type SqlInput } from "../../core/records/sql.ts";
import { hintOf, type Refusal, withHint } from "../../core/refusal.ts";
import { findLongRisk } from "../../core/sql/long-work.ts";
import { formatList } from "../../core/text/format-list.ts";
import { visible } from "../../core/text/visible.ts";

/** Returns any other denial as it is. */
export function withSqlHint(denial: Refusal, { changes }: Pick<Plan, "changes">): Refusal {
  const sql = findSql(changes);
  if (sql === null) return denial;
  // The catalog is read only for a text that the rules permit. `can-i` does not read it, and would answer yes.
  const isForCatalog = sql.definitions !== undefined;
  const uncounted =
    countedRows(sql) === null && (isForCatalog || denial.code === "over-limit") ? listUncounted(sql) : [];
  const names = visible(formatList(uncounted, 4)).replaceAll("`", "'");

  const hint = hintOf(denial).map((part): Hint => {
    if (part.kind !== "can-i" || part.verb !== "sql") return part;
    if (uncounted.length > 0) return `No bound on rows covers ${names}. An admin can add a rule without one.`;
    return { ...part, words: [sql.database, formatFlags(sql), ...part.words] };
  });
  return withHint(hint, denial);
}

function listUncounted({ kind, uncounted = [], hiddenCode = [], tables }: SqlInput): readonly string[] {
  const foreign = tables.filter(({ isForeign }) => isForeign).map(({ name }) => `the foreign table ${name}`);
  return [...new Set(kind === "ddl" ? ["DDL"] : [...uncounted, ...hiddenCode, ...foreign])];
}

const formatFlags = ({ name, kind, maxRows, ...work }: SqlInput): string =>
  name === undefined
    ? `--sql ${findLongRisk(work) ?? kind}${maxRows === null ? "" : ` --max-rows ${maxRows}`}`
    : `--name ${name}`;
