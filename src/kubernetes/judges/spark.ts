// Checks whether the Spark Operator has done what a verb asked for.
// Its error text is left out: it may quote credentials, and the result goes into the audit log.
import { type JsonObject, textAt } from "../../core/json/json.ts";
import type { Progress } from "../../core/ports/clusters.ts";
import { minuteMs } from "../../core/time/duration.ts";
import type { JobStatus } from "../job-status.ts";
import { isSuspended } from "../spark/application.ts";
import { appError, appState, formatExit, hasEnded, parseExit, submissionId } from "../spark/state.ts";
import type { Judge } from "./judge.ts";

/** `name` is as people type it. `from` is the submission before the write. */
export type SparkExpected = { readonly name: string } & (
  | { readonly until: "running" | "completed"; readonly from: string }
  | { readonly until: "suspended"; readonly isRestarted?: boolean }
  | { readonly until: "scheduled" }
);

type Verdict = readonly [kind: JobStatus["kind"], says: string, waitLimit?: Progress["waitLimit"]];

export const sparkJudge: Judge = {
  name: "spark",
  read(object, expected) {
    const { until } = expected;
    const judge = until === "scheduled" ? judgeSchedule : until === "suspended" ? judgeSuspend : judgeRun;
    const [kind, message, waitLimit] = judge(object, expected);
    return {
      kind,
      message,
      done: kind === "succeeded" ? 1 : 0,
      total: 1,
      ...(waitLimit === undefined ? {} : { waitLimit }),
    };
  },
};

/** In these states the operator has begun, and may be waiting for old pods to end. */
const transitionStates = ["INVALIDATING", "PENDING_RERUN", "RESUMING", "SUSPENDING"];

function waitingVerdict(app: JsonObject, name: string): Verdict {
  const state = appState(app);
  const [minutes, action] = transitionStates.includes(state) ? [20, "gone on"] : [5, "picked the change up"];
  const message = `The Spark Operator has not ${action} within ${minutes} minutes. The state is ${state}. Check that the operator runs. It may still act: \`/ops spark status ${name}\``;
  return ["running", `Waiting for the Spark Operator. The state is ${state}.`, { ms: minutes * minuteMs, message }];
}

function judgeRun(app: JsonObject, { from, until, name }: JsonObject): Verdict {
  const state = appState(app);
  if (isSuspended(app)) return ["failed", "Somebody suspended it."];
  if (submissionId(app) === from || submissionId(app) === "") return waitingVerdict(app, String(name));
  if (state === "FAILED") return ["failed", formatFailure(app, String(name))];
  if (state === "COMPLETED") return ["succeeded", `The run completed. Details: \`/ops spark status ${name}\``];
  if (state === "RUNNING" && until === "running")
    return ["succeeded", `The driver runs. To see how it goes on: \`/ops spark status ${name}\``];
  return ["running", `The new run is ${state}. If this lasts: \`/ops diagnose ${name}\``];
}

function formatFailure(app: JsonObject, name: string): string {
  const exit = parseExit(appError(app));
  return `The run failed${exit === null ? "" : ` with ${formatExit(exit)}`}. To see why: \`/ops diagnose ${name}\``;
}

function judgeSuspend(app: JsonObject, { isRestarted, name }: JsonObject): Verdict {
  if (!isSuspended(app)) return ["failed", "Somebody resumed it."];
  if (appState(app) === "SUSPENDED") return ["succeeded", "Suspended. The operator has deleted its driver."];
  if (hasEnded(app) && isRestarted !== true)
    return ["failed", `The run ended as ${appState(app)} before it was suspended.`];
  return waitingVerdict(app, String(name));
}

function judgeSchedule(schedule: JsonObject, { name }: JsonObject): Verdict {
  const state = textAt(schedule, "status", "scheduleState");
  if (state === "FailedValidation")
    return ["failed", `The operator refuses the schedule. To see why: \`/ops spark status ${name}\``];
  return state === "Scheduled"
    ? ["succeeded", `Scheduled. The next run is at ${textAt(schedule, "status", "nextRun")}.`]
    : ["running", "Waiting for the Spark Operator to plan the first run."];
}
