// Makes a Slack delivery take effect only once, across retries, replicas and restarts.
import type { Clock } from "../core/ports/clock.ts";
import type { Tx } from "../core/ports/store.ts";
import { type Refusal, refuse } from "../core/refusal.ts";
import { hourMs } from "../core/time/duration.ts";

/** Longer than Slack retries a delivery (hourly for a day at most), and longer than a Slack signature is valid. */
const deliveryTtlMs = 25 * hourMs;

/** Call this in the transaction of the effect. Returns false if the delivery was seen before. */
export function markDelivery(tx: Tx, deliveryKey: string, clock: Pick<Clock, "now">): Promise<boolean> {
  return tx.seen.mark(deliveryKey, clock.now() + deliveryTtlMs);
}

/** Returns null for the first delivery. */
export async function checkFirstDelivery(
  tx: Tx,
  deliveryKey: string,
  clock: Pick<Clock, "now">,
): Promise<Refusal | null> {
  if (await markDelivery(tx, deliveryKey, clock)) return null;
  return refuse("already-so", "Already recorded: this click was delivered twice.", "");
}
