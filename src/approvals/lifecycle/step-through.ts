// Applies several events to a request in a row, so that one transaction stores them all.

import type { Request } from "../../core/records/request.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import type { Applied, Effect, LifecycleContext, LifecycleEvent } from "./events.ts";
import type { Step } from "./run-step.ts";

/** Only the first event can refuse. A later one that is refused is left out, with all that follow it. */
export function applyEvents<E extends LifecycleEvent>(
  step: Step<E>,
  request: Request,
  [first, ...later]: NoInfer<readonly [E, ...E[]]>,
  context: LifecycleContext,
): Applied | Refusal {
  let result = step(request, first, context);
  if (isRefusal(result)) return result;
  for (const event of later) {
    // All the events together add one revision.
    const next = step({ ...result.request, revision: request.revision }, event, context);
    if (isRefusal(next)) break;
    // The claim already stored the recovery job, which repeats for as long as the lease is renewed.
    const added =
      event.kind === "heartbeat" ? next.effects.filter((effect) => !isJob(effect, "recover")) : next.effects;
    const kept: readonly Effect[] = result.effects.filter((effect) => !added.some((newer) => replaces(newer, effect)));
    result = { request: next.request, effects: [...kept, ...added] };
  }
  return result;
}

const isJob = (effect: Effect, job: string): boolean => effect.kind === "schedule" && effect.job === job;

/** Cards and direct messages show the last state only. */
function replaces(newer: Effect, older: Effect): boolean {
  return (newer.kind === "card" && older.kind === "card") || (isJob(newer, "digest") && isJob(older, "digest"));
}
