// Runs the loop of watches on one replica at a time, and only while there is something to watch.
// The caches of two replicas differ for moments, so with two of them a message would change back and forth.
import type { Store, Tx } from "../../../core/ports/store.ts";
import { hourMs } from "../../../core/time/duration.ts";
import type { Deps } from "../../../dispatch/deps.ts";
import type { CommandDeps } from "../../../dispatch/handling.ts";
import { hasWatches } from "../subscriptions/any.ts";
import { storeWakeup } from "../wake.ts";

/** After a replica dies, another one takes over within this time plus one poll. */
const leaseMs = 12_000;
const pollMs = 4_000;

export async function leadWatches(commandDeps: CommandDeps, stopSignal: AbortSignal): Promise<void> {
  const { deps } = commandDeps;
  const { store, clock, log } = deps;
  let isFirst = true;
  while (!stopSignal.aborted) {
    // With a store that only this process uses, each new watch wakes the loop, so it need not poll.
    let waitMs = store.exclusive ? hourMs : pollMs;
    try {
      // The last watch may have ended just before a crash, with its messages still open.
      const hasWork = (await hasWatches(deps)) || (isFirst && (await store.watchNotices.all()).length > 0);
      isFirst = false;
      if (hasWork && (await takeLease(deps))) await lead(commandDeps, stopSignal);
    } catch (error) {
      log.warn("watches stopped: retrying", { error: error instanceof Error ? error : String(error) });
      waitMs = pollMs;
    }
    await storeWakeup(store).wait(clock, waitMs, stopSignal);
  }
}

async function lead(commandDeps: CommandDeps, stopSignal: AbortSignal): Promise<void> {
  const { deps } = commandDeps;
  const { store } = deps;
  const ended = new AbortController();
  const signal = AbortSignal.any([stopSignal, ended.signal]);
  const renewing = store.exclusive ? null : renewLease(deps, signal).finally(() => ended.abort());
  // Each write takes the lease again, so a replica that has stalled and lost it posts nothing.
  const transact: Store["transact"] = (work) =>
    store.transact(async (tx) => {
      if (store.exclusive || (await takeLeaseIn(deps, tx))) return work(tx);
      ended.abort();
      throw new Error("another replica has taken over the watches");
    });
  try {
    const { runLoop } = await import("./loop.ts");
    await runLoop({ handling: commandDeps, signal, transact });
  } finally {
    ended.abort();
    await renewing;
    if (!store.exclusive) await store.transact((tx) => tx.leases.free("watches"));
  }
}

const takeLeaseIn = ({ clock }: Deps, tx: Tx): Promise<boolean> => tx.leases.take("watches", clock.now() + leaseMs);

const takeLease = async (deps: Deps): Promise<boolean> =>
  deps.store.exclusive || deps.store.transact((tx) => takeLeaseIn(deps, tx));

/** Resolves when another replica may have held the lease, and so may have changed the notices. */
async function renewLease(deps: Deps, signal: AbortSignal): Promise<void> {
  while (true) {
    const until = deps.clock.now() + leaseMs;
    await deps.clock.wait(pollMs, signal);
    if (signal.aborted || !(await takeLease(deps).catch(() => false)) || deps.clock.now() >= until) return;
  }
}
