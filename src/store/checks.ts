// Stores small memories, one row each: what a digest of checks has reported, a dataset's last validations, a conversation.

import { type CheckMemory, checkMemoryTtlMs } from "../core/records/check-memory.ts";
import type { Conversation } from "../core/records/conversation.ts";
import type { QualityHistory } from "../core/records/quality.ts";
import type { Transaction } from "./backend.ts";
import type { Database } from "./dialect.ts";

/** The limit applies separately to people, accounts, datasets and conversations, so people's runs never evict a scheduled digest. */
const maxDigests = 500;

type Row = Pick<CheckMemory, "id" | "at"> & { readonly reader: CheckMemory["reader"] | "dataset" | "conversation" };

export const readCheckMemory = readRow<CheckMemory>;
export const readQualityHistory = readRow<QualityHistory>;
export const readConversation = readRow<Conversation>;

export const putCheckMemory = (transaction: Transaction, memory: CheckMemory) => putRow(transaction, memory);
export const putQualityHistory = (transaction: Transaction, history: QualityHistory) =>
  putRow(transaction, { ...history, reader: "dataset" });
export const putConversation = (transaction: Transaction, conversation: Conversation) =>
  putRow(transaction, { ...conversation, reader: "conversation" });

async function readRow<T>(database: Database, id: string): Promise<T | null> {
  const row = await database.selectFrom("checks").select("body").where("id", "=", id).executeTakeFirst();
  return row === undefined ? null : (JSON.parse(row.body) as T);
}

async function putRow({ database }: Transaction, memory: Row): Promise<void> {
  const { id, reader, at } = memory;
  const columns = { reader, ran_at: at, body: JSON.stringify(memory) };
  await database
    .insertInto("checks")
    .values({ id, ...columns })
    .onConflict((conflict) => conflict.column("id").doUpdateSet(columns))
    .execute();
  const kept = database
    .selectFrom("checks")
    .select("id")
    .where("reader", "=", reader)
    .where("ran_at", ">", at - checkMemoryTtlMs)
    .orderBy("ran_at", "desc")
    .limit(maxDigests);
  await database.deleteFrom("checks").where("reader", "=", reader).where("id", "not in", kept).execute();
}
