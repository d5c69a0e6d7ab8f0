// Caches a workload's harms for a second, because many people diagnose the same outage at once.

import { memoizeWeak } from "../../core/async/memoize.ts";
import { lruCache } from "../../core/lru-cache.ts";
import type { Store } from "../../core/ports/store.ts";
import type { WorkloadRecord } from "../../core/records/workload-history.ts";
import type { Deps } from "../deps.ts";

type Harms = Promise<WorkloadRecord["harms"]>;

const maxAgeMs = 1_000;
const maxEntries = 100;

const cacheOf = memoizeWeak((_: Store) => lruCache<string, { readonly at: number; readonly harms: Harms }>(maxEntries));

/** What another replica has stored may be missing for that second. */
export function readHarms({ store, clock }: Pick<Deps, "store" | "clock">, id: string): Harms {
  const cached = cacheOf(store).get(id);
  if (cached !== undefined && Math.abs(clock.now() - cached.at) < maxAgeMs) return cached.harms;
  const harms = store.workloads.get(id).then((record) => record?.harms ?? []);
  cacheOf(store).set(id, { at: clock.now(), harms });
  return harms;
}

export function invalidateHarms(store: Store, id: string): void {
  cacheOf(store).delete(id);
}
