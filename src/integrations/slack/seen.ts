// A bounded set of recently seen keys that expire, for detecting duplicate deliveries.

export interface Seen {
  /** Records the key until `until` (default: the set's lifetime). Returns true if it is new, false for a duplicate. */
  first(key: string, now: number, until?: number): boolean;
  readonly size: number;
}

/** Keeps at most `maxKeys` keys, each for `forMs`. When full, it drops the oldest. */
export function makeSeen(maxKeys: number, forMs: number): Seen {
  const expiries = new Map<string, number>();
  return {
    first: (key, now, until = now + forMs) => {
      const expiresAt = expiries.get(key);
      if (expiresAt !== undefined && expiresAt > now) return false;
      expiries.delete(key);
      expiries.set(copyString(key), until);
      for (const [oldest, end] of expiries) {
        if (end > now && expiries.size <= maxKeys) break;
        expiries.delete(oldest);
      }
      return true;
    },
    get size() {
      return expiries.size;
    },
  };
}

/** Copies the string, because a substring keeps its whole payload in memory. */
function copyString(key: string): string {
  return Buffer.from(key, "utf16le").toString("utf16le");
}
