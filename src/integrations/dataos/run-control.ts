// Re-runs, pauses, resumes or stops a DataOS workflow for an approved request.
import { textAt } from "../../core/json/json.ts";
import type { Effect } from "../../core/ports/effects.ts";
import type { EffectChange } from "../../core/records/plan.ts";
import { isRefusal } from "../../core/refusal.ts";
import type { JsonApi } from "../https/json.ts";
import { findResource, type Runtime, readRuntime, resourcePath, send } from "./poros.ts";
import { formatRefPhrase, type Ref } from "./ref.ts";
import { fingerprintOf } from "./resource.ts";
import { isUnderWay, runEnd, runIdentity, waitingResult, watchByPolling } from "./watch.ts";

export type RunAction = "run" | "pause" | "resume" | "stop";

export const isPaused = ({ status }: Runtime): boolean => status === "paused" || status === "suspended";

/** A run that ended by itself was not paused or stopped. */
const ends: Readonly<Record<RunAction, (now: Runtime, earlier: string) => boolean>> = {
  run: (now, earlier) => ![earlier, ""].includes(runIdentity(now)),
  pause: isPaused,
  resume: (now) => isUnderWay(now) || /^(succeeded|failed|next:)/.test(now.status),
  stop: ({ status }) => status === "stopped",
};

const isRunAction = (effect: string): effect is RunAction => Object.hasOwn(ends, effect);

/**
 * Returns the part of a runtime that is approved. A running workflow gains pods, so only its start time identifies it.
 */
export function approvedState(action: RunAction, now: Runtime): Readonly<Record<"runtime" | "last run", string>> {
  return {
    runtime: isUnderWay(now) ? "running" : now.status,
    "last run": action === "run" ? runIdentity(now) : now.started,
  };
}

export function runControlEffect(api: JsonApi, ref: Ref, { effect: action, before }: EffectChange): Effect | null {
  if (!isRunAction(action)) return null;
  const earlier = textAt(before, "last run");
  const pollRuntime = async () => {
    const now = await readRuntime(api, ref);
    if (isRefusal(now)) return waitingResult(now.message);
    const message = `The runtime of the ${formatRefPhrase(ref)} is ${now.status || "unknown"}.`;
    if (ends[action](now, earlier)) return { kind: "reached", message } as const;
    const isOver = action !== "resume" && ["succeeded", "failed"].includes(now.status);
    return isOver && now.status !== textAt(before, "runtime")
      ? ({ kind: "aborted", message } as const)
      : waitingResult(message);
  };
  return {
    // A second call could start a second run, or hit the next one.
    retry: "never",
    async readState() {
      const [live, now] = await Promise.all([findResource(api, ref), readRuntime(api, ref)]);
      if (isRefusal(live)) return live;
      if (isRefusal(now)) return now;
      if (live === null) return "other";
      if (ends[action](now, earlier)) return "done";
      const { runtime, "last run": run } = approvedState(action, now);
      const isSame = runtime === textAt(before, "runtime") && run === earlier;
      return isSame && fingerprintOf(live) === textAt(before, "fingerprint") ? "undone" : "other";
    },
    send: (deadlineMs) =>
      send(api, {
        method: "PUT",
        path: `${resourcePath(ref)}/runtime/${action === "run" ? "re-run" : action}`,
        signal: AbortSignal.timeout(deadlineMs),
      }),
    follow: watchByPolling(action === "run" ? runEnd(api, ref, earlier) : pollRuntime),
  };
}
