// Leaves out most updates of a large request's card while its writes go well. Any other news is shown at once.

import type { Applied, Effect } from "../../approvals/lifecycle/events.ts";
import { memoizeWeak } from "../../core/async/memoize.ts";
import type { RequestId } from "../../core/ids.ts";
import { lruCache } from "../../core/lru-cache.ts";
import { isBetweenWrites } from "../../core/records/applied-progress.ts";
import { hasOnlyProgress, largeCardIntervalMs } from "../../core/records/large-request.ts";
import type { Deps } from "../deps.ts";

/** More than run at once. A request that is forgotten only gets its next update sooner. */
const maxRequests = 200;

/** When a card last showed nothing but progress. Only the process that runs a request records its steps. */
const progressTimesOf = memoizeWeak((_: Deps["store"]) => lruCache<RequestId, number>(maxRequests));

const isWrite = (effect: Effect): boolean =>
  effect.kind === "audit" && (effect.event.code === "write.intended" || effect.event.code === "write.done");

/** Returns the effects to write. The outbox could merge the updates too, but each would be rendered and stored first. */
export function paceCard(
  { store }: Pick<Deps, "store">,
  { request, effects }: Applied,
  now: number,
): readonly Effect[] {
  if (!effects.some(({ kind }) => kind === "card")) return effects;
  const times = progressTimesOf(store);

  // Between two stages no write may follow for minutes, and the card offers to stop.
  if (!effects.some(isWrite) || !hasOnlyProgress(request) || isBetweenWrites(request)) {
    times.delete(request.id);
    return effects;
  }

  const shownAt = times.get(request.id) ?? -Infinity;
  if (Math.abs(now - shownAt) < largeCardIntervalMs) return effects.filter(({ kind }) => kind !== "card");
  times.set(request.id, now);
  return effects;
}
