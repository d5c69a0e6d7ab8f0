// Finds the thread in Slack that an outbox row replies in.
import type { OutboxReads } from "../../../core/ports/store.ts";
import type { OutboxRow } from "../../../core/records/outbox.ts";
import { hourMs } from "../../../core/time/duration.ts";
import type { SentCache } from "./sent-cache.ts";

/** A reply waits this long for a parent message that the outbox does not know. */
const threadWaitMs = hourMs;

/** Returns the thread's ts, undefined while its parent may still be sent, or null if there is no thread or never will be. */
export async function resolveThread(
  { known, store }: { readonly known: SentCache; readonly store: OutboxReads },
  row: OutboxRow,
  now: number,
): Promise<string | null | undefined> {
  const { thread } = row.to;
  if (thread === null) return null;
  if ("ts" in thread) return thread.ts;
  const sent = await known.sent(thread.key);
  if (sent !== null) return sent.ts;
  const first = await store.unsent(thread.key);
  if (first === "waiting" || (first === null && now - row.createdAt <= threadWaitMs)) return undefined;
  // It may have been sent between the two reads.
  return (await known.sent(thread.key))?.ts ?? null;
}
