// Marks a read that explains writes, for which the server demands the writing login.

import type { Database } from "../../../core/ports/databases.ts";
import type { Refusal } from "../../../core/refusal.ts";
import type { ObservedSql } from "./observe.ts";

export async function withWritePlan(database: Database, facts: ObservedSql): Promise<ObservedSql | Refusal> {
  const { input, inspection, statements } = facts;
  const explainsWrite = input.kind === "read" && statements.some(({ explainedWrite }) => explainedWrite !== undefined);
  if (!explainsWrite || input.format === undefined || inspection === null) return facts;
  return (await database.checkWritePlan(input)) ?? { ...facts, input: { ...input, explainsWrite } };
}
