// A bounded set of recently seen keys that expire, for detecting duplicate deliveries.

export interface Seen {
  /** Records the key until `until` (default: the set's lifetime). Returns true if it is new, false for a duplicate. */
  first(key: string, now: number, until?: number): boolean;
  readonly size: number;
}

/** Keeps at most `maxKeys` keys, each for `forMs`. When full, it drops the oldest. */
export function makeSeen(maxKeys: number, forMs: number): Seen {
  const ends = new Map<string, number>();
  return {
    first: (key, now, until = now + forMs) => {
      const expiresAt = ends.get(key);
      if (expiresAt !== undefined && expiresAt > now) return false;
      ends.delete(key);
      ends.set(copyString(key), until);
      for (const [oldest, end] of ends) {
        if (end > now && ends.size <= maxKeys) break;
        ends.delete(oldest);
      }
      return true;
    },
    get size() {
      return ends.size;
    },
  };
}

/** Copies the string, because a substring keeps its whole payload in memory. */
function copyString(key: string): string {
  return Buffer.from(key, "utf16le").toString("utf16le");
}
