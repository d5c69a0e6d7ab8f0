// Caches an OIDC provider's public keys for some minutes; a token with an unknown key causes a refresh.
import { type Configuration, getJwksCache, setJwksCache } from "openid-client";
import type { Clock } from "../../core/ports/clock.ts";

/** How long a key that the provider withdrew may still be accepted. */
export const keyCacheTtlMs = 180_000;

/**
 * The SDK refetches for an unknown key only if its key set is a minute old, and rejects a set that is five minutes old.
 * Claiming an age of one minute makes it refetch once for any unknown key, so a key rotation works at once.
 */
const claimedAgeSeconds = 60;

export interface Keys {
  /** Gives the cached keys to the SDK before a token exchange. */
  lend(configuration: Configuration): void;
  /** Caches the SDK's keys after the exchange, however it ended. */
  keep(configuration: Configuration): void;
}

type KeySet = NonNullable<ReturnType<typeof getJwksCache>>["jwks"];

export function openKeys(clock: Clock, systemSeconds: () => number): Keys {
  let cached: { readonly set: KeySet; readonly at: number } | null = null;
  const claimedTimes = new WeakMap<Configuration, number>();
  return {
    lend(configuration) {
      const now = clock.now();
      if (cached === null || now < cached.at || now - cached.at >= keyCacheTtlMs) return;
      const claimedAt = systemSeconds() - claimedAgeSeconds;
      setJwksCache(configuration, { jwks: cached.set, uat: claimedAt });
      claimedTimes.set(configuration, claimedAt);
    },
    keep(configuration) {
      const sdkCache = getJwksCache(configuration);
      if (sdkCache !== undefined && sdkCache.uat !== claimedTimes.get(configuration))
        cached = { set: sdkCache.jwks, at: clock.now() };
    },
  };
}
