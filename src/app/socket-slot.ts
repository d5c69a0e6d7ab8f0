// Limits Socket Mode to five replicas by leased slots, since Slack allows ten sockets and each replica uses two.
// Slack itself refuses whoever connects last, which could be a running replica that renews its socket.
import type { Clock } from "../core/ports/clock.ts";
import type { Log } from "../core/ports/log.ts";
import type { LeaseName, Store } from "../core/ports/store.ts";
import { holdLeaderLease, type LeaderLease } from "./leader-lease.ts";

export const socketSlots: readonly LeaseName[] = ["socket-1", "socket-2", "socket-3", "socket-4", "socket-5"];

/** A killed replica's slot is free when its lease expires. Its replacement waits that long, and no longer. */
const maxWaitMs = 15_000;
const retryMs = 1_000;
const leaseMs = 12_000;
const pollMs = 1_000;

export interface SocketSlot {
  /** Resolves with the reason when another replica has taken the slot. This one may be the sixth, and must stop. */
  readonly lost: Promise<string>;
  stop(): Promise<void>;
}

export interface SocketSlotOptions {
  readonly store: Pick<Store, "transact">;
  readonly clock: Clock;
  readonly log: Log;
}

/** Throws with a message for the admin if all slots are taken. */
export async function takeSocketSlot(options: SocketSlotOptions): Promise<SocketSlot> {
  const { clock } = options;
  const until = clock.now() + maxWaitMs;
  for (;;) {
    const name = await takeFreeSlot(options);
    if (name !== null) return holdSlot(name, options);
    if (clock.now() >= until) throw new Error(noSlotMessage);
    await clock.wait(retryMs);
  }
}

const noSlotMessage = `${socketSlots.length} replicas already run in Socket Mode on this database, which is the limit: Slack allows ten sockets per app, and each replica uses two. Run at most five, or use HTTP mode, which has no such limit.`;

/** Replicas that start together get different slots, because the store gives each lease to only one. */
function takeFreeSlot({ store, clock }: SocketSlotOptions): Promise<LeaseName | null> {
  return store.transact(async (tx) => {
    for (const name of socketSlots) if (await tx.leases.take(name, clock.now() + leaseMs)) return name;
    return null;
  });
}

function holdSlot(name: LeaseName, { store, clock, log }: SocketSlotOptions): SocketSlot {
  const lease: LeaderLease = holdLeaderLease(name, { store, clock, log });
  const stopping = new AbortController();
  const lost = Promise.withResolvers<string>();
  const watch = async (): Promise<void> => {
    while (!stopping.signal.aborted) {
      await clock.wait(pollMs, stopping.signal);
      if (lease.isHeldByOther()) return lost.resolve("another replica took over this one's Socket Mode slot");
    }
  };
  const watching = watch();
  return {
    lost: lost.promise,
    async stop() {
      stopping.abort();
      await Promise.all([watching, lease.stop()]);
    },
  };
}
