// Caches the last versions of large running requests, so that a step need not read and decrypt the plan.
// A version is found by the random stamp of its last row. So one that was rolled back, or lost in a failover, is never used.
import { memoizeWeak } from "../core/async/memoize.ts";
import { lruCache } from "../core/lru-cache.ts";
import type { Plan } from "../core/records/plan.ts";
import type { Request } from "../core/records/request.ts";

/** More than run at once by default. */
const maxRequests = 16;
/** A reader outside a transaction is behind by the steps that wait for their commit. */
const maxVersions = 32;

/**
 * Each open store has a key of its own. A decrypted plan and its versions stay only while other code holds that plan,
 * as its executor does: the request may end on another replica, and never be read here again.
 */
const plansOf = memoizeWeak((_key: Uint8Array) => lruCache<string, WeakRef<Plan>>(maxRequests));
const versionsOf = memoizeWeak((_plan: Plan) => lruCache<string, Request>(maxVersions));

const stamps = new WeakMap<Request, string>();

const findPlan = (key: Uint8Array, id: string): Plan | undefined => plansOf(key).get(id)?.deref();

/** The stamp of the last row, if this very object was read from step rows. */
export const stampOf = (request: Request): string | undefined => stamps.get(request);

export const hasVersions = (key: Uint8Array, id: string): boolean => findPlan(key, id) !== undefined;

export function rememberVersion(key: Uint8Array, stamp: string, request: Request): Request {
  plansOf(key).set(request.id, new WeakRef(request.plan));
  versionsOf(request.plan).set(stamp, request);
  stamps.set(request, stamp);
  return request;
}

/** Without a stamp the request has ended. */
export function findVersion(key: Uint8Array, id: string, stamp: string | null): Request | undefined {
  if (stamp === null) {
    forgetVersions(key, id);
    return undefined;
  }
  const plan = findPlan(key, id);
  return plan && versionsOf(plan).get(stamp);
}

export function forgetVersions(key: Uint8Array, id: string): void {
  plansOf(key).delete(id);
}
