// Leaves out most updates of a large request's card while its writes go well. Any other news is shown at once.

import type { Applied, Effect } from "../../approvals/lifecycle/events.ts";
import { memoizeWeak } from "../../core/async/memoize.ts";
import type { RequestId } from "../../core/ids.ts";
import { lruCache } from "../../core/lru-cache.ts";
import { isBetweenWrites, isHeld } from "../../core/records/applied-progress.ts";
import { hasOnlyProgress, largeCardIntervalMs } from "../../core/records/large-request.ts";
import type { Request } from "../../core/records/request.ts";
import type { Deps } from "../deps.ts";

/** More than run at once. A request that is forgotten only gets its next update sooner. */
const maxRequests = 200;

interface Shown {
  /** When the card last showed nothing but progress. */
  readonly at: number;
  /** An update was left out since. */
  readonly isBehind: boolean;
}

/** Only the process that runs a request records its steps. */
const shownOf = memoizeWeak((_: Deps["store"]) => lruCache<RequestId, Shown>(maxRequests));

const isWrite = (effect: Effect): boolean =>
  effect.kind === "audit" && (effect.event.code === "write.intended" || effect.event.code === "write.done");

/** Returns the effects to write. The outbox could merge the updates too, but each would be rendered and stored first. */
export function paceCard(
  { store }: Pick<Deps, "store">,
  { request, effects }: Applied,
  now: number,
): readonly Effect[] {
  const cards = shownOf(store);
  const shown = cards.get(request.id);
  const isRecent = shown !== undefined && Math.abs(now - shown.at) < largeCardIntervalMs;

  if (!effects.some(({ kind }) => kind === "card")) {
    // When the writes pause, a heartbeat shows what was left out.
    if (shown?.isBehind !== true || isRecent || !hasOnlyProgress(request)) return effects;
    cards.set(request.id, { at: now, isBehind: false });
    return [...effects, { kind: "card" }];
  }

  if (!effects.some(isWrite) || !hasOnlyProgress(request) || isPaused(request)) {
    cards.delete(request.id);
    return effects;
  }

  cards.set(request.id, { at: isRecent ? shown.at : now, isBehind: isRecent });
  return isRecent ? effects.filter(({ kind }) => kind !== "card") : effects;
}

/** No write may follow for minutes, or the card offers to stop. This update is shown, and so is the next. */
const isPaused = (request: Request): boolean => isHeld(request) || isBetweenWrites(request) || awaitsDryRuns(request);

function awaitsDryRuns({ plan, execution }: Request): boolean {
  const begun = execution?.steps.length ?? 0;
  return plan.changes.some((change) => change.kind === "object" && (change.dryRunAfter ?? Infinity) < begun);
}
