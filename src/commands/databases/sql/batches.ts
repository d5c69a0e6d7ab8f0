// Plans `--batch`: checks that it goes with the SQL and the other flags, and has the database choose the key.

import type { Database } from "../../../core/ports/databases.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import type { SqlInput } from "../../../core/sql/input.ts";
import type { SqlInspection } from "../../../core/sql/inspection.ts";
import type { SqlStatement } from "../../../core/sql/statements.ts";
import { refuseWith, type WantedLimits } from "./limits.ts";

export function checkBatchFlag(
  { batch, maxRows, rows }: WantedLimits,
  statements: readonly SqlStatement[],
): Refusal | null {
  if (batch === undefined) return null;
  if (statements.length > 1 || !/^(?:UPDATE|DELETE)$/.test(statements[0]?.command ?? ""))
    return refuseWith({ batch: null }, "--batch takes exactly one UPDATE or DELETE.", "");
  if (statements[0]?.frame?.hasBegin)
    return refuseWith({ batch: null }, "--batch can't go with BEGIN: each batch commits by itself.", "Leave one out.");
  if (rows !== undefined) {
    const message = "--rows can't go with --batch: the total is known only after the batches have committed.";
    return refuseWith({ rows: null, maxRows: String(rows) }, message, "");
  }
  if (maxRows !== undefined) return null;
  const message = "--batch needs --max-rows: the most rows that all batches may change, in all tables together.";
  return refuse("bad-argument", message, "Example: --batch 5000 --max-rows 200000");
}

interface Facts {
  readonly input: SqlInput;
  readonly inspection: SqlInspection | null;
  readonly statements: readonly SqlStatement[];
}

export async function withBatchPlan<T extends Facts>(database: Database, facts: T): Promise<T | Refusal> {
  const { input, inspection } = facts;
  const [statement] = facts.statements;
  if (input.batches === undefined || inspection === null || statement === undefined) return facts;
  const plan = await database.batches.plan(statement, inspection.tables, input);
  return isRefusal(plan) ? plan : { ...facts, input: { ...input, batches: { ...input.batches, plan } } };
}
