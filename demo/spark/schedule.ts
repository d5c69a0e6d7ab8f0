// The fake Spark Operator's step for a ScheduledSparkApplication (internal/controller/scheduledsparkapplication).
// It ignores concurrencyPolicy.

import { nextTime } from "../../src/core/cron/times.ts";
import { type JsonObject, mapAt, textAt } from "../../src/core/json/json.ts";
import { isSuspended } from "../../src/kubernetes/spark/application.ts";
import { apiTime } from "../cluster/object.ts";

/** null: nothing to do. Like the real one it says nothing of a suspension. */
export function scheduleStep(
  schedule: JsonObject,
  now: number,
): { readonly status: JsonObject; readonly run?: JsonObject } | null {
  const state = textAt(schedule, "status", "scheduleState");
  if (isSuspended(schedule)) return null;
  const nextRun = nextAfter(schedule, now);
  if (nextRun === null)
    return state === "FailedValidation"
      ? null
      : { status: { scheduleState: "FailedValidation", reason: "failed to parse the schedule" } };
  if (state !== "Scheduled") return { status: { scheduleState: "Scheduled", nextRun } };
  if (Date.parse(textAt(schedule, "status", "nextRun")) > now) return null;
  const { name = "", namespace = "", uid = "" } = mapAt(schedule, "metadata");
  const apiVersion = textAt(schedule, "apiVersion");
  const metadata = {
    name: `${name}-${now}000000`,
    namespace,
    labels: { "sparkoperator.k8s.io/scheduled-app-name": name },
    ownerReferences: [{ apiVersion, kind: "ScheduledSparkApplication", name, uid, blockOwnerDeletion: true }],
  };
  return {
    status: { scheduleState: "Scheduled", nextRun, lastRun: apiTime(now), lastRunName: metadata.name },
    run: { apiVersion, kind: "SparkApplication", metadata, spec: mapAt(schedule, "spec", "template") },
  };
}

function nextAfter(schedule: JsonObject, now: number): string | null {
  try {
    const [cron, zone] = [textAt(schedule, "spec", "schedule"), textAt(schedule, "spec", "timeZone") || "UTC"];
    const next = nextTime({ cron, zone, backAtMinute: null, words: cron }, now);
    return next === null ? null : apiTime(next);
  } catch {
    return null;
  }
}
