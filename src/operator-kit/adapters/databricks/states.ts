// Maps the states of a Databricks run or task to the kit's runtimes.
// `state` is deprecated in favour of `status`; both are read.
import { type Json, textAt } from "../../../core/json/json.ts";
import type { Runtime } from "../../operator.ts";

const entriesFor = (runtime: Runtime, states: string) => states.split(/\s+/).map((state) => [state, runtime] as const);

const unfinished = new Map([
  ...entriesFor("pending", "PENDING QUEUED BLOCKED WAITING"),
  ...entriesFor("running", "RUNNING TERMINATING WAITING_FOR_RETRY"),
]);

/** Result states and termination codes. A run that was left out did not do its work, so it has failed. */
const results = new Map([
  ...entriesFor("succeeded", "SUCCESS"),
  ...entriesFor("stopped", "CANCELED USER_CANCELED UPSTREAM_CANCELED"),
  ...entriesFor(
    "failed",
    `FAILED TIMEDOUT SUCCESS_WITH_FAILURES MAXIMUM_CONCURRENT_RUNS_REACHED EXCLUDED DISABLED UPSTREAM_FAILED SKIPPED
    BREAKING_CHANGE BUDGET_POLICY_LIMIT_EXCEEDED CLOUD_FAILURE CLUSTER_ERROR CLUSTER_REQUEST_LIMIT_EXCEEDED DRIVER_ERROR
    FEATURE_DISABLED INTERNAL_ERROR INVALID_CLUSTER_REQUEST INVALID_RUN_CONFIGURATION LIBRARY_INSTALLATION_ERROR
    MAX_CONCURRENT_RUNS_EXCEEDED MAX_JOB_QUEUE_SIZE_EXCEEDED MAX_SPARK_CONTEXTS_EXCEEDED REPOSITORY_CHECKOUT_FAILED
    RESOURCE_NOT_FOUND RUN_EXECUTION_ERROR STORAGE_ACCESS_ERROR UNAUTHORIZED_ERROR WORKSPACE_RUN_LIMIT_EXCEEDED`,
  ),
]);

export interface RunStatus {
  /** The state as Databricks names it. */
  readonly state: string;
  /** Undefined for a state that is not documented. */
  readonly runtime: Runtime | undefined;
  readonly message: string;
}

export function parseRunStatus(run: Json): RunStatus {
  const lifeCycle = textAt(run, "state", "life_cycle_state") || textAt(run, "status", "state");
  const message =
    textAt(run, "state", "state_message") ||
    textAt(run, "status", "termination_details", "message") ||
    textAt(run, "state", "queue_reason") ||
    textAt(run, "status", "queue_details", "message");
  if (lifeCycle === "SKIPPED" || lifeCycle === "INTERNAL_ERROR")
    return { state: lifeCycle, runtime: "failed", message };
  if (lifeCycle !== "TERMINATED") return { state: lifeCycle, runtime: unfinished.get(lifeCycle), message };
  const states = [textAt(run, "state", "result_state"), textAt(run, "status", "termination_details", "code")];
  // It is a success only if neither field says otherwise.
  const state = states.find((name) => name !== "" && name !== "SUCCESS") ?? states.find((name) => name !== "") ?? "";
  return { state, runtime: results.get(state), message };
}
