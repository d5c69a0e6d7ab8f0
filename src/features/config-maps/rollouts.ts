// Verifies that a user of a ConfigMap has replaced its pods, whoever has restarted it.

import { lastRestartTime } from "../../changes/drafts/restart.ts";
import { backoffMs } from "../../core/async/backoff.ts";
import { at, type JsonObject } from "../../core/json/json.ts";
import { typedName } from "../../core/kube/kube.ts";
import type { GoalOutcome } from "../../core/ports/clusters.ts";
import type { ConfigUser } from "../../core/records/config-users.ts";
import type { Goal } from "../../core/records/plan.ts";
import type { Request } from "../../core/records/request.ts";
import { isRefusal } from "../../core/refusal.ts";
import { formatDuration, minuteMs } from "../../core/time/duration.ts";
import type { ExecutionContext } from "../../dispatch/handling.ts";
import { templateImages } from "../../kubernetes/history.ts";
import { rolloutGoal } from "../../kubernetes/judges/argo-rollout.ts";
import type { Live } from "../../kubernetes/live/live.ts";
import { isRollout } from "../../kubernetes/live/rollouts.ts";
import { hasReloaded, hasReloadedSince, reloadsByRestart } from "../../kubernetes/reloader.ts";

interface WatchContext {
  readonly execution: ExecutionContext;
  readonly request: Request;
  readonly signal: AbortSignal;
  readonly watch: (goal: Goal) => Promise<GoalOutcome>;
  /** The changed ConfigMaps, as they are with the new values. */
  readonly configMaps: readonly JsonObject[];
  readonly hasSecrets: boolean;
}

/** Reloader reacts within seconds. Any longer, and it does not run or does not watch this namespace. */
const reloaderWithinMs = 2 * minuteMs;
const pollBackoff = { firstMs: 250, maxMs: 5_000 };

export function watchRestart({ watch }: WatchContext, { object }: ConfigUser, restartAt: string): Promise<GoalOutcome> {
  const live = { ref: object, object: {} };
  return watch(
    isRollout(object) ? rolloutGoal(live, { after: "restart", hash: "", restartAt }) : { kind: "rollout", object },
  );
}

/** Until Reloader has changed a workload, its last rollout would look like success. */
export async function watchOthersRestart(context: WatchContext, user: ConfigUser): Promise<GoalOutcome> {
  const { object: ref, effect, holder, hash } = user;
  const changed = await awaitChange(context, user);
  if (changed === null) {
    const what = `${ref.kind.kind} ${ref.name}`;
    const message =
      effect === "reloader"
        ? `Reloader has not restarted ${what} within ${formatDuration(reloaderWithinMs)}. Type \`/ops restart ${typedName(ref)}\``
        : `${what} could not be read.`;
    return { kind: "aborted", message };
  }
  if (!isRollout(ref)) return context.watch({ kind: "rollout", object: ref });
  const rollout = { ref, object: changed.object };
  if (holder !== undefined)
    return context.watch(rolloutGoal(rollout, { after: "template", hash: "", deployment: holder.name }));
  if (effect === "reloader" && reloadsByRestart(changed.object))
    return watchRestart(context, user, lastRestartTime(changed));
  const images = templateImages(at(changed.object, "spec", "template"));
  return context.watch(rolloutGoal(rollout, { after: "release", hash: "", from: hash || null, images }));
}

/** Returns the object that holds the pod template, once it has the change. An owner has made its change already. */
async function awaitChange(context: WatchContext, { object, effect, holder }: ConfigUser): Promise<Live | null> {
  const { execution, request, signal, configMaps, hasSecrets } = context;
  const { clock } = execution.deps;
  const ref = holder ?? object;
  // A time of restart has no fractions of a second.
  const since = (request.execution?.startedAt ?? 0) - 1_000;
  const isReloaded = (live: Live): boolean =>
    isRollout(ref) && reloadsByRestart(live.object)
      ? Date.parse(lastRestartTime(live)) > since
      : configMaps.some((one) => hasReloaded(live.object, one)) || (hasSecrets && hasReloadedSince(live.object, since));
  const until = clock.now() + reloaderWithinMs;
  for (let tries = 0; !signal.aborted; tries += 1) {
    const found = await execution.clusters.get(ref.cluster)?.readToWrite(ref);
    const live = found && !isRefusal(found) ? { ref, object: found } : null;
    if (live !== null && (effect === "owner" || isReloaded(live))) return live;
    if (clock.now() >= until) break;
    await clock.wait(backoffMs(tries, pollBackoff), signal);
  }
  return null;
}
