// Reads and writes the bot's own settings in the database, by name.
import type { Json } from "../core/json/json.ts";
import type { SettingName } from "../core/ports/store.ts";
import type { Transaction } from "./backend.ts";
import { countChange } from "./changes.ts";
import { type Database, padToPowerOfTwo, toStatement } from "./dialect.ts";
import type { ReadByKey } from "./gather-reads.ts";

export function settingReader(database: Database, byKey: ReadByKey): (name: SettingName) => Promise<Json | null> {
  const read = byKey(async (names: readonly string[]) => {
    const rows = await database
      .selectFrom("settings")
      .selectAll()
      .where("name", "in", padToPowerOfTwo(names))
      .execute();
    return new Map(rows.map((row) => [row.name, row.value]));
  });
  return async (name) => JSON.parse((await read(name)) ?? "null") as Json | null;
}

export async function readSettingIn(transaction: Transaction, name: SettingName): Promise<Json | null> {
  const query = { sql: "SELECT value FROM settings WHERE name = ?", params: [name] };
  const { rows } = transaction;
  if (rows.get("settings", name) === undefined)
    rows.read("settings", name, (await transaction.ask(query)).rows[0] ?? null);
  const row = rows.get("settings", name) ?? null;
  return row === null ? null : (JSON.parse(String(row.value)) as Json);
}

export function writeSetting(transaction: Transaction, name: SettingName, value: Json): void {
  const text = JSON.stringify(value);
  const write = transaction.database
    .insertInto("settings")
    .values({ name, value: text })
    .onConflict((conflict) => conflict.column("name").doUpdateSet({ value: text }));
  transaction.later(toStatement(write.compile()));
  transaction.rows.set("settings", name, { value: text });
  countChange(transaction, "settings");
}
