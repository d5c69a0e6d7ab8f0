// Reads and writes the bot's own settings in the database, by name.
import type { Json } from "../core/json/json.ts";
import type { SettingName } from "../core/ports/store.ts";
import type { Transaction } from "./backend.ts";
import { countChange } from "./changes.ts";
import { type Database, statementOf } from "./dialect.ts";

export async function readSetting(database: Database, name: SettingName): Promise<Json | null> {
  const row = await database.selectFrom("settings").select("value").where("name", "=", name).executeTakeFirst();
  return row === undefined ? null : (JSON.parse(row.value) as Json);
}

export function writeSetting(transaction: Transaction, name: SettingName, value: Json): void {
  const text = JSON.stringify(value);
  const write = transaction.database
    .insertInto("settings")
    .values({ name, value: text })
    .onConflict((conflict) => conflict.column("name").doUpdateSet({ value: text }));
  transaction.later(statementOf(write.compile()));
  countChange(transaction, "settings");
}
