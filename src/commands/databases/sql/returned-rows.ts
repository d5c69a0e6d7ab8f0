// Gives the SELECTs beside a write the limit of a read, unless the rules would then decide otherwise.

import type { Decision } from "../../../core/policy/policy.ts";
import type { Change } from "../../../core/records/plan.ts";
import { findSql, type SqlInput } from "../../../core/records/sql.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import type { SqlStatement } from "../../../core/sql/statements.ts";

interface Choice {
  readonly statements: readonly SqlStatement[];
  readonly readLimit: number;
  readonly approved: readonly Change[] | undefined;
  readonly decide: (input: SqlInput) => Promise<Decision | Refusal>;
}

/** RETURNING gives no more rows than were changed, and a named query keeps the limit of its entry. */
export async function withReturnedRows(input: SqlInput, choice: Choice): Promise<SqlInput> {
  const { statements, readLimit, approved, decide } = choice;
  const selects = statements.some(({ command }) => /^(?:SELECT(?! INTO)|VALUES|EXPLAIN|SHOW)/.test(command));
  if (!selects || input.asOwner) return input;
  if (input.kind === "read" || input.name !== undefined || (input.maxRows ?? 0) >= readLimit) return input;
  const wider = { ...input, maxReturnedRows: readLimit };
  if (approved !== undefined) return findSql(approved)?.maxReturnedRows === undefined ? input : wider;
  const rules = permittingRules(await decide(input));
  return rules !== null && rules === permittingRules(await decide(wider)) ? wider : input;
}

const permittingRules = (decision: Decision | Refusal): string | null =>
  isRefusal(decision) || decision.kind === "deny" ? null : JSON.stringify([decision.kind, decision.rules]);
