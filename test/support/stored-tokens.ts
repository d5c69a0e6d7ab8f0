// Searches the files of a store for tokens in clear, as whoever holds a dump would.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** A token's whole header. Its first three letters alone also occur by chance, in digests and signatures. */
export const tokenPattern = /eyJ[\w-]{8,}\./;

export function storeFilesWithToken(directory: string): readonly string[] {
  const names = readdirSync(directory, { recursive: true }).map(String);
  const stores = names.filter((name) => name.includes("store.db"));
  assert.ok(stores.length > 0, `${directory} has no store`);
  return stores.filter((name) => tokenPattern.test(readFileSync(join(directory, name), "latin1")));
}
