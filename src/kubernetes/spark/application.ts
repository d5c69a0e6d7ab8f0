// Names the kinds and labels of the Spark operator, and reads their specs.
import { at, type JsonObject, mapAt } from "../../core/json/json.ts";
import type { Kind } from "../../core/kube/kube.ts";

export const sparkGroup = "sparkoperator.k8s.io";
export const applications = `sparkapplications.${sparkGroup}`;
export const schedules = `scheduledsparkapplications.${sparkGroup}`;
/** On the pods of an application. */
export const appLabel = `${sparkGroup}/app-name`;

export type Role = "driver" | "executor";
export const roles: readonly Role[] = ["driver", "executor"];

export const isSpark = ({ group, resource }: Kind): boolean =>
  [applications, schedules].includes(`${resource}.${group}`);
export const isSchedule = (object: JsonObject): boolean => object.kind === "ScheduledSparkApplication";

/** Returns the spec of a run, which is the template for a schedule. */
export const runSpecOf = (object: JsonObject): JsonObject =>
  isSchedule(object) ? mapAt(object, "spec", "template") : mapAt(object, "spec");

export const isSuspended = (object: JsonObject): boolean => at(object, "spec", "suspend") === true;
