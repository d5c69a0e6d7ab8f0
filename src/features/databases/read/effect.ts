// Lets an approved read run at most once. It may last minutes, so it runs while its request is watched: that renews
// the lease, frees the executor, and ends when somebody cancels.

import { memoizeWeak } from "../../../core/async/memoize.ts";
import type { RequestId } from "../../../core/ids.ts";
import type { Effect } from "../../../core/ports/effects.ts";
import type { Store } from "../../../core/ports/store.ts";
import type { EffectChange } from "../../../core/records/plan.ts";
import { watchLeaseMs } from "../../../dispatch/api/execution.ts";
import type { Deps } from "../../../dispatch/deps.ts";

/** The reads whose intent this process has recorded and that it has not begun, each with the time until which it may. */
const permitsIn = memoizeWeak((_: Store) => new Map<RequestId, number>());

export function readEffect(deps: Deps, id: RequestId, change: EffectChange): Effect {
  const permits = permitsIn(deps.store);
  return {
    retry: "never",
    // A database keeps no trace of a read. After an intent, `follow` says what became of it, and that is never unknown.
    readState: async () => {
      const steps = (await deps.store.requests.get(id))?.execution?.steps;
      return steps?.every(({ state }) => state === "not-started") ? "undone" : "done";
    },
    async send(_deadlineMs, now) {
      for (const [other, until] of permits) if (until <= now) permits.delete(other);
      permits.set(id, now + watchLeaseMs);
      return { kind: "done", says: "The read starts." };
    },
    async follow(signal) {
      const mayRun = deps.clock.now() < (permits.get(id) ?? 0);
      permits.delete(id);
      const { runApprovedRead, readEarlierOutcome } = await import("./run.ts");
      return mayRun ? runApprovedRead(deps, { id, change, signal }) : readEarlierOutcome(deps, id, change);
    },
  };
}
