// Re-runs, pauses, resumes or stops a DataOS workflow for an approved request.
import { textAt } from "../../core/json/json.ts";
import type { Effect } from "../../core/ports/effects.ts";
import type { EffectChange } from "../../core/records/plan.ts";
import { isRefusal } from "../../core/refusal.ts";
import type { JsonApi } from "../https/json.ts";
import { findResource, type Runtime, readRuntime, resourcePath, send } from "./poros.ts";
import { formatRefPhrase, type Ref } from "./ref.ts";
import { fingerprintOf } from "./resource.ts";
import { createRunPoller, isUnderWay, runIdentity, waitingResult, watchByPolling } from "./watch.ts";

export type RunAction = "run" | "pause" | "resume" | "stop";

export const isPaused = ({ status }: Runtime): boolean => status === "paused" || status === "suspended";

/** Whether each action has taken effect. A run that ended by itself does not count as paused or stopped. */
const hasTakenEffect: Readonly<Record<RunAction, (current: Runtime, previousRun: string) => boolean>> = {
  run: (current, previousRun) => ![previousRun, ""].includes(runIdentity(current)),
  pause: isPaused,
  resume: (current) => isUnderWay(current) || /^(succeeded|failed|next:)/.test(current.status),
  stop: ({ status }) => status === "stopped",
};

const isRunAction = (effect: string): effect is RunAction => Object.hasOwn(hasTakenEffect, effect);

/**
 * Returns the part of a runtime that is approved. A running workflow gains pods, so only its start time identifies it.
 */
export function approvedState(action: RunAction, current: Runtime): Readonly<Record<"runtime" | "last run", string>> {
  return {
    runtime: isUnderWay(current) ? "running" : current.status,
    "last run": action === "run" ? runIdentity(current) : current.started,
  };
}

export function runControlEffect(api: JsonApi, ref: Ref, { effect: action, before }: EffectChange): Effect | null {
  if (!isRunAction(action)) return null;
  const previousRun = textAt(before, "last run");
  const pollRuntime = async () => {
    const current = await readRuntime(api, ref);
    if (isRefusal(current)) return waitingResult(current.message);
    const message = `The runtime of the ${formatRefPhrase(ref)} is ${current.status || "unknown"}.`;
    if (hasTakenEffect[action](current, previousRun)) return { kind: "reached", message } as const;
    const isOver = action !== "resume" && ["succeeded", "failed"].includes(current.status);
    return isOver && current.status !== textAt(before, "runtime")
      ? ({ kind: "aborted", message } as const)
      : waitingResult(message);
  };
  return {
    // A second call could start a second run, or hit the next one.
    retry: "never",
    async readState() {
      const [live, current] = await Promise.all([findResource(api, ref), readRuntime(api, ref)]);
      if (isRefusal(live)) return live;
      if (isRefusal(current)) return current;
      if (live === null) return "other";
      if (hasTakenEffect[action](current, previousRun)) return "done";
      const { runtime, "last run": run } = approvedState(action, current);
      const isSame = runtime === textAt(before, "runtime") && run === previousRun;
      return isSame && fingerprintOf(live) === textAt(before, "fingerprint") ? "undone" : "other";
    },
    send: (deadlineMs) =>
      send(api, {
        method: "PUT",
        path: `${resourcePath(ref)}/runtime/${action === "run" ? "re-run" : action}`,
        signal: AbortSignal.timeout(deadlineMs),
      }),
    follow: watchByPolling(action === "run" ? createRunPoller(api, ref, previousRun) : pollRuntime),
  };
}
