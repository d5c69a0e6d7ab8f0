// Points to the verb `sql` when a line is SQL by itself, or psql's. It is never guessed into a command.

import { examplePart } from "../../../core/hint.ts";
import { type Refusal, refuse } from "../../../core/refusal.ts";

const statements = [
  String.raw`select\s+(?:\d|\*|\w+\(|.{1,400}?\sfrom\s)`,
  String.raw`(?:update\s+\S+\s+set\s.{1,400}?|delete\s+from\s+\S+)\swhere\s`,
  String.raw`(?:insert\s+into|(?:alter|create|drop|truncate)\s+table)\s`,
].join("|");

/** `query` alone keeps its meaning: the queries of a query engine. */
const bareSql = new RegExp(
  String.raw`^[\s\x60]*(?:psql(?:\s*$|\s+[-—"'“]|\s+\S+\s+[-—])|(?:sql\s+|(?:psql|query)\s+(?:\S+\s+){0,2})?[\x60"“]{0,3}(?:${statements}))`,
  "is",
);

export const isBareSql = (text: string): boolean => bareSql.test(text.slice(0, 1_000));

/** It repeats nothing of the line, which may hold a password. */
export function checkNoBareSql(text: string): Refusal | null {
  if (!isBareSql(text)) return null;
  const hint = [examplePart("sql DATABASE -- SELECT now()"), "More: `/ops help sql`"];
  return refuse("no-such-verb", "SQL goes after the verb sql, the name of a database, and two dashes.", hint);
}
