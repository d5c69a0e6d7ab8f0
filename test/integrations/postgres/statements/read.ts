// Reads SQL for the tests of the parser, and fails on the outcome that a test does not expect.
import assert from "node:assert/strict";
import { isRefusal, type Refusal } from "../../../../src/core/refusal.ts";
import type { SqlName, SqlStatement } from "../../../../src/core/sql/statements.ts";
import { sqlParser } from "../../../../src/integrations/postgres/statements/index.ts";

export async function statements(text: string): Promise<readonly SqlStatement[]> {
  const read = await sqlParser.readStatements(text);
  if (isRefusal(read)) assert.fail(`${text.slice(0, 200)}: ${read.message}`);
  return read;
}

export async function statement(text: string): Promise<SqlStatement> {
  const [first, ...more] = await statements(text);
  assert.ok(first !== undefined && more.length === 0, text);
  return first;
}

export async function refusal(text: string): Promise<Refusal> {
  const read = await sqlParser.readStatements(text);
  assert.ok(isRefusal(read), text.slice(0, 200));
  return read;
}

export const dotted = (name: SqlName | null): string =>
  name === null ? "(others)" : [name.schema ?? [], name.name].flat().join(".");

/** Compares a whole table at once, so that one run shows every wrong row. */
export async function assertRows<T>(rows: readonly (readonly [string, T])[], answer: (text: string) => Promise<T>) {
  const wrong: string[] = [];
  for (const [text, expected] of rows) {
    const [got, wanted] = [await answer(text).catch(String), expected].map((value) => JSON.stringify(value));
    if (got !== wanted) wrong.push(`${text}\n    gives ${got}, not ${wanted}`);
  }
  assert.ok(wrong.length === 0, wrong.join("\n"));
}
