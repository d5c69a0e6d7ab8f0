// Change counters for the data that every process caches, so that it notices writes by other processes.
import type { ChangeCounters } from "../core/ports/store.ts";
import type { Transaction } from "./backend.ts";
import type { Database } from "./dialect.ts";

export function countChange(transaction: Transaction, counter: keyof ChangeCounters): void {
  transaction.later({ sql: "UPDATE counters SET value = value + 1 WHERE name = ?", params: [counter], mustChange: 1 });
}

export async function readChanges(database: Database): Promise<ChangeCounters> {
  const rows = await database.selectFrom("counters").selectAll().where("name", "in", ["links", "settings"]).execute();
  const counterValue = (name: keyof ChangeCounters): number => rows.find((row) => row.name === name)?.value ?? 0;
  return { links: counterValue("links"), settings: counterValue("settings") };
}
