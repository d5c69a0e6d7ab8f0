// Waits for a canary's outcome, which ends its request. The temporary change stays stored until then.
import type { GoalOutcome } from "../../core/ports/clusters.ts";
import { isOver, type Request } from "../../core/records/request.ts";
import type { TimedChange } from "../../core/records/timed.ts";
import type { Deps } from "../../dispatch/deps.ts";
import { endText } from "./show.ts";

const againMs = 1_000;

export async function followCanary({ store, clock }: Deps, { id }: Request, signal: AbortSignal): Promise<GoalOutcome> {
  while (!signal.aborted) {
    const timed = await store.timed.get(id);
    if (timed?.outcome) return { kind: timed.outcome.kind === "kept" ? "reached" : "failed", says: endText(timed) };
    await clock.wait(againMs, signal);
  }
  return { kind: "aborted", says: "The weights are not back yet. The bot keeps trying: `/ops temporary`" };
}

export async function isAwaited({ store }: Deps, { id, canary }: TimedChange): Promise<boolean> {
  const request = canary === undefined ? null : await store.requests.get(id);
  return request !== null && !isOver(request);
}
