// Decides whether a grant's Kubernetes object has expired, from its creation time, duration and the cluster's clock.

/** The fields of a grant's object that decide its expiry. */
export interface GrantObject {
  readonly resource: "rolebindings" | "clusterrolebindings" | "serviceaccounts";
  readonly namespace: string | null;
  readonly name: string;
  readonly uid: string;
  /** The id of the request that granted it. */
  readonly grant: string;
  /** `metadata.creationTimestamp`, set by the API server, in ms; null when it cannot be read. */
  readonly createdAt: number | null;
  /** The raw annotation, or "" if there is none. */
  readonly expiresAfter: string;
}

export type Verdict =
  { readonly kind: "lives"; readonly until: number } | { readonly kind: "over"; readonly because: string };

/** Only whole seconds are accepted, so that all programs read the value alike. */
const secondsPattern = /^([1-9]\d{0,9})s$/;

/**
 * `now` is the cluster's time. An object with a grant label and unreadable times counts as expired, or it would never
 * end. Nothing lives longer than `longestMs`, whatever its annotation says.
 */
export function checkExpiry(
  object: Pick<GrantObject, "createdAt" | "expiresAfter">,
  now: number,
  longestMs: number,
): Verdict {
  const { createdAt, expiresAfter } = object;
  if (createdAt === null) return { kind: "over", because: "its creationTimestamp cannot be read" };
  const seconds = secondsPattern.exec(expiresAfter)?.[1];
  if (seconds === undefined) return { kind: "over", because: `its length “${expiresAfter}” cannot be read` };
  const lengthMs = Number(seconds) * 1_000;
  if (lengthMs > longestMs && now >= createdAt + longestMs)
    return { kind: "over", because: `it is older than ${longestMs / 1_000}s, the longest that anything may live` };
  const until = createdAt + Math.min(lengthMs, longestMs);
  return now >= until ? { kind: "over", because: `its ${expiresAfter} are over` } : { kind: "lives", until };
}
