// Waits for a canary's outcome, which ends its request. The temporary change stays stored until then.
import { poll } from "../../core/async/poll.ts";
import type { GoalOutcome } from "../../core/ports/clusters.ts";
import { isOver, type Request } from "../../core/records/request.ts";
import type { TemporaryChange } from "../../core/records/temporary-change.ts";
import type { Deps } from "../../dispatch/deps.ts";
import { formatCanaryEnd } from "./show.ts";

const intervalMs = 1_000;

export async function watchCanary({ store, clock }: Deps, { id }: Request, signal: AbortSignal): Promise<GoalOutcome> {
  const outcome = await poll<GoalOutcome>({ clock, signal, intervalMs }, async () => {
    const temporary = await store.temporaryChanges.get(id);
    if (temporary?.outcome)
      return { kind: temporary.outcome.kind === "kept" ? "reached" : "failed", message: formatCanaryEnd(temporary) };
    return null;
  });
  return (
    outcome ?? { kind: "aborted", message: "The weights are not back yet. The bot keeps trying: `/ops temporary`" }
  );
}

export async function isCanaryAwaited({ store }: Deps, { id, canary }: TemporaryChange): Promise<boolean> {
  const request = canary === undefined ? null : await store.requests.get(id);
  return request !== null && !isOver(request);
}
