// A fake Spark Operator 2.6 (internal/controller/sparkapplication) that advances one state at a time.
import { canonicalJson } from "../../src/core/json/digest.ts";
import { type JsonObject, mapAt, numberAt, textAt } from "../../src/core/json/json.ts";
import { isSuspended } from "../../src/kubernetes/spark/application.ts";
import { runSize } from "../../src/kubernetes/spark/size.ts";
import { appState, hasEnded } from "../../src/kubernetes/spark/state.ts";
import { apiTime } from "../cluster/object.ts";
import { ended, type Observed, type Step, started, submitted } from "./job.ts";

/** As the operator's namespace selector. Without this label a namespace has no operator. */
export const watchedLabel = "spark-operator";

/** By uid. The real one too compares a spec only with what it saw before, so it misses a change while it is down. */
export type Specs = Map<string, string>;

/** null: nothing to do. */
export function stepOf(seen: Observed, specs: Specs): Step | null {
  const { app } = seen;
  const { suspend: _suspend, timeToLiveSeconds: _time, ...spec } = mapAt(app, "spec");
  const uid = textAt(app, "metadata", "uid");
  const isChanged = (specs.get(uid) ?? canonicalJson(spec)) !== canonicalJson(spec);
  specs.set(uid, canonicalJson(spec));
  if (isChanged) return moved(app, "INVALIDATING");
  if (isSuspended(app) && !hasEnded(app) && !appState(app).startsWith("SUSPEND")) return moved(app, "SUSPENDING");
  return next(seen);
}

function moved(app: JsonObject, state: string, more: JsonObject = {}): Step {
  const applicationState = { ...mapAt(app, "status", "applicationState"), state };
  return { status: { driverInfo: {}, ...mapAt(app, "status"), applicationState, ...more } };
}

function next(seen: Observed): Step | null {
  const { app, pods, now } = seen;
  const submissionID = textAt(app, "status", "submissionID");
  const cleared = (state: string): Step => ({
    status: { submissionID, driverInfo: {}, applicationState: { state } },
    deletes: pods.map((pod) => textAt(pod, "metadata", "name")),
  });
  switch (appState(app)) {
    case "NEW":
    case "RESUMING":
    case "PENDING_RERUN":
      return pods.length === 0 ? submission(seen) : null;
    case "SUBMITTED":
      return started(seen);
    case "RUNNING":
      return ended(seen);
    case "SUCCEEDING":
      return moved(app, "COMPLETED");
    case "FAILING":
      return moved(app, "FAILED");
    case "SUBMISSION_FAILED":
      return moved(app, "FAILED", { terminationTime: apiTime(now) });
    case "INVALIDATING":
      return cleared("PENDING_RERUN");
    case "SUSPENDING":
      return cleared("SUSPENDED");
    case "SUSPENDED":
      return isSuspended(app) || pods.length > 0 ? null : moved(app, "RESUMING");
    default:
      return null;
  }
}

function submission(seen: Observed): Step {
  const { app, id, now } = seen;
  const status = {
    submissionID: id,
    lastSubmissionAttemptTime: apiTime(now),
    driverInfo: { podName: `${textAt(app, "metadata", "name")}-driver` },
    submissionAttempts: numberAt(app, 0, "status", "submissionAttempts") + 1,
  };
  if (runSize(mapAt(app, "spec")).misread.length === 0) return submitted(seen, status);
  const errorMessage =
    "failed to submit spark application: java.lang.NumberFormatException: Size must be specified as bytes (b), kibibytes (k), mebibytes (m), gibibytes (g)";
  return { status: { ...status, applicationState: { state: "SUBMISSION_FAILED", errorMessage } } };
}
