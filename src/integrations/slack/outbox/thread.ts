// Finds the thread in Slack that an outbox row replies in.
import type { OutboxReads } from "../../../core/ports/store.ts";
import type { OutboxRow } from "../../../core/records/outbox.ts";
import { hourMs } from "../../../core/time/duration.ts";
import type { SentCache } from "./sent-cache.ts";

/** A reply waits this long for a first message of which nothing is known. */
const threadWaitMs = hourMs;

/** The thread's ts; undefined while its first message may still come; null outside threads, and where that message never will. */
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
