// Marks the findings of routine checks as known when their digest is sent, not when they are found.
import type { Message } from "../../core/messages/message.ts";
import type { Tx } from "../../core/ports/store.ts";
import type { Deps } from "../../dispatch/deps.ts";

/** Call it in the transaction that posts the message, so that a crash can't lose a new finding. */
export async function storeFindings(tx: Tx, { remember, ...rest }: Message): Promise<Message> {
  if (remember !== undefined) await tx.checks.put(remember);
  return rest;
}

/** Stores the findings while a person waits. They get the answer even if the database can't be written. */
export async function tryStoreFindings({ store, log }: Pick<Deps, "store" | "log">, answer: Message): Promise<Message> {
  try {
    return await store.transact((tx) => storeFindings(tx, answer));
  } catch (error) {
    log.error("findings could not be remembered", { error: error instanceof Error ? error : undefined });
    return answer;
  }
}
