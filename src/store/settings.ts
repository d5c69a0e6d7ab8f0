// Reads and writes the bot's own settings in the database, by name.
import type { Json } from "../core/json/json.ts";
import type { SettingName } from "../core/ports/store.ts";
import type { Transaction } from "./backend.ts";
import { countChange } from "./changes.ts";
import { type Database, statementOf } from "./dialect.ts";
import { readThrough } from "./read-through.ts";

export async function readSetting(database: Database, name: SettingName): Promise<Json | null> {
  const row = await database.selectFrom("settings").select("value").where("name", "=", name).executeTakeFirst();
  return row === undefined ? null : (JSON.parse(row.value) as Json);
}

export async function readSettingIn(transaction: Transaction, name: SettingName): Promise<Json | null> {
  const query = { sql: "SELECT value FROM settings WHERE name = ?", params: [name] };
  const row = await readThrough(transaction, { table: "settings", id: name, query });
  return row === null ? null : (JSON.parse(String(row.value)) as Json);
}

export function writeSetting(transaction: Transaction, name: SettingName, value: Json): void {
  const text = JSON.stringify(value);
  const write = transaction.database
    .insertInto("settings")
    .values({ name, value: text })
    .onConflict((conflict) => conflict.column("name").doUpdateSet({ value: text }));
  transaction.later(statementOf(write.compile()));
  transaction.rows.set("settings", name, { value: text });
  countChange(transaction, "settings");
}
