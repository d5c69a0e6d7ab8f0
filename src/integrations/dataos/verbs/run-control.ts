// `dataos run`, `pause`, `resume` and `stop`: control the runs of a workflow.

import type { Undo } from "../../../core/records/plan.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import type { AnyAction } from "../../../core/verbs/action.ts";
import { workflowSchedule } from "../cron.ts";
import { type Runtime, readRuntime } from "../poros.ts";
import { formatRefPhrase, type Ref, refArgs, refFlags, refParams, refText } from "../ref.ts";
import { fingerprintOf } from "../resource.ts";
import { approvedState, isPaused, type RunAction } from "../run-control.ts";
import { system } from "../system.ts";
import { isUnderWay } from "../watch.ts";
import { apiKeyNote, type LoadedResource, loadResource, withCanonicalRef } from "./parts.ts";

export const run = runControlVerb("run", "Run a workflow again, and follow the run to its end", "orders-nightly");
export const pause = runControlVerb("pause", "Pause a workflow", "clicks-stream");
export const resume = runControlVerb("resume", "Resume a paused workflow", "churn-features");
export const stop = runControlVerb("stop", "Stop the run of a workflow", "clicks-stream");

function runControlVerb(verb: RunAction, summary: string, example: string): AnyAction {
  const refSpec = { verb, only: ["workflow"] };
  const action = system.change({
    name: `dataos ${verb}`,
    intent: verb === "stop" ? "other" : verb,
    usableBy: ["agents", "runbooks", "schedules"],
    stops: verb === "stop" || verb === "pause",
    schema: 1,
    summary,
    params: refParams,
    examples: [`dataos ${verb} -t workflow -w public -n ${example} because the source has changed`],
    observe: async (dataos, args, commandContext) => {
      const loaded = await loadResource(dataos, args, commandContext, refSpec);
      if (isRefusal(loaded)) return loaded;
      const now = await readRuntime(dataos.api, loaded.ref);
      if (isRefusal(now)) return now;
      return (
        (commandContext.isAhead ? null : checkRunState(verb, loaded, now)) ?? {
          ...loaded,
          now,
          longestRunMs: dataos.longestRunMs,
        }
      );
    },
    decide: ({ ref, live, now, longestRunMs }) => ({
      title: `${verb.charAt(0).toUpperCase()}${verb.slice(1)} the DataOS ${formatRefPhrase(ref)}`,
      effect: verb,
      on: refText(ref),
      input: {},
      undo: buildUndo(verb, ref),
      before: { ...approvedState(verb, now), fingerprint: fingerprintOf(live) },
      notes: [apiKeyNote, ...(verb === "run" ? ["The jobs run as the users that the workflow names."] : [])],
      ...(verb === "run" ? { plan: { verifyWithinMs: longestRunMs } } : { turn: "steering" }),
    }),
  });
  return withCanonicalRef(refSpec, action);
}

function checkRunState(verb: RunAction, { ref, live }: LoadedResource, now: Runtime): Refusal | null {
  const [subject, flags] = [`The ${formatRefPhrase(ref)}`, refFlags(ref)];
  const detailsHint = `Details: \`/ops dataos runtime ${flags}\``;
  if (verb === "resume") return isPaused(now) ? null : refuse("already-so", `${subject} is not paused.`, detailsHint);
  if (isPaused(now) && verb !== "stop")
    return refuse(
      verb === "run" ? "paused" : "already-so",
      `${subject} is paused.`,
      `To go on: \`/ops dataos resume ${flags}\``,
    );
  // The code is not "already-so", because a runbook must not mistake somebody else's run for its own.
  if (verb === "run")
    return isUnderWay(now) ? refuse("bad-argument", `${subject} is running now. Wait for its end.`, detailsHint) : null;
  const hasWork = isUnderWay(now) || isPaused(now) || (verb === "pause" && workflowSchedule(live) !== undefined);
  return hasWork ? null : refuse("already-so", `${subject} is not running.`, detailsHint);
}

function buildUndo(verb: RunAction, ref: Ref): Undo {
  if (verb === "run") return { kind: "none", because: "The bot can't take back what the jobs write." };
  if (verb === "stop") return { kind: "none", because: "A stopped run can't go on. Only a new run can start." };
  const [undoVerb, message] = verb === "pause" ? ["resume", "Resume it"] : ["pause", "Pause it again"];
  return { kind: "command", invocation: { verb: `dataos ${undoVerb}`, args: refArgs(ref) }, says: message };
}
