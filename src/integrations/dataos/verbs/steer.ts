// `dataos run`, `pause`, `resume` and `stop`: control the runs of a workflow.

import type { Undo } from "../../../core/records/plan.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import type { AnyAction } from "../../../core/verbs/action.ts";
import { scheduleOf } from "../cron.ts";
import { isUnderWay } from "../follow.ts";
import { type Runtime, readRuntime } from "../poros.ts";
import { type Ref, refArgs, refFlags, refParams, refText, refWords } from "../ref.ts";
import { fingerprintOf } from "../resource.ts";
import { isPaused, type Steer, stateOf } from "../steering.ts";
import { system } from "../system.ts";
import { byTheBot, type Found, found, spelled } from "./parts.ts";

export const run = steer("run", "Run a workflow again, and follow the run to its end", "orders-nightly");
export const pause = steer("pause", "Pause a workflow", "clicks-stream");
export const resume = steer("resume", "Resume a paused workflow", "churn-features");
export const stop = steer("stop", "Stop the run of a workflow", "clicks-stream");

function steer(verb: Steer, summary: string, example: string): AnyAction {
  const wanted = { verb, only: ["workflow"] };
  const action = system.change({
    name: `dataos ${verb}`,
    intent: verb === "stop" ? "other" : verb,
    usableBy: ["agents", "runbooks", "schedules"],
    stops: verb === "stop" || verb === "pause",
    schema: 1,
    summary,
    params: refParams,
    examples: [`dataos ${verb} -t workflow -w public -n ${example} because the source has changed`],
    observe: async (dataos, args, asking) => {
      const one = await found(dataos, args, asking, wanted);
      if (isRefusal(one)) return one;
      const now = await readRuntime(dataos.api, one.ref);
      if (isRefusal(now)) return now;
      return (asking.isAhead ? null : whyNot(verb, one, now)) ?? { ...one, now, longestRunMs: dataos.longestRunMs };
    },
    decide: ({ ref, live, now, longestRunMs }) => ({
      title: `${verb.charAt(0).toUpperCase()}${verb.slice(1)} the DataOS ${refWords(ref)}`,
      ...{ effect: verb, on: refText(ref), input: {}, undo: undoOf(verb, ref) },
      before: { ...stateOf(verb, now), fingerprint: fingerprintOf(live) },
      notes: [byTheBot, ...(verb === "run" ? ["The jobs run as the users that the workflow names."] : [])],
      ...(verb === "run" ? { plan: { verifyWithinMs: longestRunMs } } : { turn: "steering" }),
    }),
  });
  return spelled(wanted, action);
}

function whyNot(verb: Steer, { ref, live }: Found, now: Runtime): Refusal | null {
  const [what, flags] = [`The ${refWords(ref)}`, refFlags(ref)];
  const look = `Details: \`/ops dataos runtime ${flags}\``;
  if (verb === "resume") return isPaused(now) ? null : refuse("already-so", `${what} is not paused.`, look);
  if (isPaused(now) && verb !== "stop")
    return refuse(
      verb === "run" ? "paused" : "already-so",
      `${what} is paused.`,
      `To go on: \`/ops dataos resume ${flags}\``,
    );
  // No "already-so": a runbook must not take somebody else's run for its own.
  if (verb === "run")
    return isUnderWay(now) ? refuse("bad-argument", `${what} is running now. Wait for its end.`, look) : null;
  const hasWork = isUnderWay(now) || isPaused(now) || (verb === "pause" && scheduleOf(live) !== undefined);
  return hasWork ? null : refuse("already-so", `${what} is not running.`, look);
}

function undoOf(verb: Steer, ref: Ref): Undo {
  if (verb === "run") return { kind: "none", because: "The bot can't take back what the jobs write." };
  if (verb === "stop") return { kind: "none", because: "A stopped run can't go on. Only a new run can start." };
  const [back, says] = verb === "pause" ? ["resume", "Resume it"] : ["pause", "Pause it again"];
  return { kind: "command", invocation: { verb: `dataos ${back}`, args: refArgs(ref) }, says };
}
