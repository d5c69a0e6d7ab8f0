// Holds and renews a lease in the store, so that only one replica does a task such as sending the outbox.
import type { Clock } from "../core/ports/clock.ts";
import type { Log } from "../core/ports/log.ts";
import type { LeaseName, Store } from "../core/ports/store.ts";

export interface LeaderLease {
  /** Since when this process has held the lease without a gap; null while another may hold it. */
  heldSince(): number | null;
  /** Whether another replica held it at the last attempt. A store error leaves this unchanged. */
  isHeldByOther(): boolean;
  /** Releases the lease, so that another replica need not wait. */
  stop(): Promise<void>;
}

const leaseMs = 12_000;
const renewMs = 4_000;
/** The holder stops this long before the lease ends, so that a send that has just begun can finish. */
const marginMs = 2_000;

/** A lease that is always held, for a process that is alone with its store. */
export function permanentLease(clock: Pick<Clock, "now">): LeaderLease {
  const since = clock.now();
  return { heldSince: () => since, isHeldByOther: () => false, stop: async () => undefined };
}

export function holdLeaderLease(
  name: LeaseName,
  { store, clock, log }: { readonly store: Pick<Store, "transact">; readonly clock: Clock; readonly log: Log },
): LeaderLease {
  const stopping = new AbortController();
  let heldByOther = false;
  let lease: { readonly since: number; readonly until: number } | null = null;
  const validLease = (): typeof lease => (lease !== null && clock.now() < lease.until - marginMs ? lease : null);
  const renew = async (): Promise<void> => {
    const until = clock.now() + leaseMs;
    const isAcquired = await store.transact((tx) => tx.leases.take(name, until));
    const before = validLease();
    if (isAcquired && before === null) log.info("leader lease acquired", { leaderLease: name });
    if (!isAcquired && lease !== null) log.warn("leader lease lost to another replica", { leaderLease: name });
    heldByOther = !isAcquired;
    lease = isAcquired ? { since: before?.since ?? clock.now(), until } : null;
  };
  const run = async (): Promise<void> => {
    while (!stopping.signal.aborted) {
      // The health checks report a store that is down. The lease expires by itself.
      await renew().catch(() => undefined);
      await clock.wait(renewMs, stopping.signal);
    }
  };
  const running = run();
  return {
    heldSince: () => validLease()?.since ?? null,
    isHeldByOther: () => heldByOther,
    async stop() {
      stopping.abort();
      await running;
      lease = null;
      await store.transact((tx) => tx.leases.free(name)).catch(() => undefined);
    },
  };
}
