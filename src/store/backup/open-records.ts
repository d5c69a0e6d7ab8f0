// Reads what is still open in a store of any version, table by table, so that a damaged one hides no other.

import type { Json } from "../../core/json/json.ts";
import type { Grant } from "../../core/records/access.ts";
import type { AuditCode, AuditRecord } from "../../core/records/audit.ts";
import type { Passkey } from "../../core/records/passkey.ts";
import type { TemporaryChange } from "../../core/records/temporary-change.ts";
import type { TimedEdit } from "../../core/records/timed-edit.ts";
import { migrations } from "../migrations/index.ts";
import type { StoreReader } from "./replaced.ts";
import { schemaAfter } from "./schema.ts";

export const readTimedEdits = (store: StoreReader) => readBodies<TimedEdit>(store, "timed_edits");
export const readTemporaryChanges = (store: StoreReader) => readBodies<TemporaryChange>(store, "timed_changes");
export const readPasskeys = (store: StoreReader) => readBodies<Passkey>(store, "passkeys");
export const readOpenGrants = (store: StoreReader) => readBodies<Grant>(store, "grants", "WHERE state <> 'ended'");

export async function readGrantIds(store: StoreReader): Promise<ReadonlySet<string>> {
  return new Set((await readBodies<Grant>(store, "grants")).map(({ id }) => id));
}

export async function readSetting(
  store: StoreReader,
  name: "halted" | "agents-halted" | "freezes" | "restored",
): Promise<Json> {
  const [row] = await store.select("settings", `WHERE name = '${name}'`);
  return row === undefined ? null : (JSON.parse(String(row.value)) as Json);
}

export async function readEntry(store: StoreReader, seq: number | "last"): Promise<AuditRecord | undefined> {
  return (await readEntries(store, seq === "last" ? "ORDER BY seq DESC LIMIT 1" : `WHERE seq = ${seq}`))[0];
}

export function readEntriesFrom(store: StoreReader, seq: number, codes: readonly AuditCode[]) {
  return readEntries(store, `WHERE seq >= ${seq} AND code IN ('${codes.join("', '")}') ORDER BY seq`);
}

async function readEntries(store: StoreReader, rest: string): Promise<readonly AuditRecord[]> {
  return (await store.select("audit", rest)).map(({ line }) => JSON.parse(String(line)) as AuditRecord);
}

async function readBodies<T>(store: StoreReader, table: string, where = ""): Promise<readonly T[]> {
  try {
    return (await store.select(table, `${where} ORDER BY id`)).map(({ body }) => JSON.parse(String(body)) as T);
  } catch (error) {
    if (await isOlderThanTable(store, table)) return [];
    throw error;
  }
}

async function isOlderThanTable(store: StoreReader, table: string): Promise<boolean> {
  const applied = new Set((await store.select("migrations")).map(({ name }) => name));
  const known = migrations.map(({ name }) => name).filter((name) => applied.has(name));
  return known.length > 0 && !schemaAfter(known).tables.some(({ name }) => name === table);
}
