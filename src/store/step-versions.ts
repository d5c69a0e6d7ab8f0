// Caches the last versions of large running requests, so that a step need not read and decrypt the plan.
// A version is found by the random stamp of its last row. So one that was rolled back, or lost in a failover, is never used.
import { memoizeWeak } from "../core/async/memoize.ts";
import { lruCache } from "../core/lru-cache.ts";
import type { Request } from "../core/records/request.ts";

/** More than run at once by default. Their executors hold the same plans anyway. */
const maxRequests = 16;
/** A reader outside a transaction is behind by the steps that wait for their commit. */
const maxVersions = 32;

const newVersions = () => lruCache<string, Request>(maxVersions);

/** Each open store has a key of its own. */
const cacheOf = memoizeWeak((_key: Uint8Array) => lruCache<string, ReturnType<typeof newVersions>>(maxRequests));

const stamps = new WeakMap<Request, string>();

/** The stamp of the last row, if this very object was read from step rows. */
export const stampOf = (request: Request): string | undefined => stamps.get(request);

export const hasVersions = (key: Uint8Array, id: string): boolean => cacheOf(key).has(id);

export function rememberVersion(key: Uint8Array, stamp: string, request: Request): Request {
  const cache = cacheOf(key);
  const versions = cache.get(request.id) ?? newVersions();
  cache.set(request.id, versions.set(stamp, request));
  stamps.set(request, stamp);
  return request;
}

/** Without a stamp the request has ended, and its plan must not stay in memory. */
export function findVersion(key: Uint8Array, id: string, stamp: string | null): Request | undefined {
  if (stamp !== null) return cacheOf(key).get(id)?.get(stamp);
  forgetVersions(key, id);
  return undefined;
}

export function forgetVersions(key: Uint8Array, id: string): void {
  cacheOf(key).delete(id);
}
