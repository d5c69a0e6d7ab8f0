// Selects the Spark runs that are worth diagnosing, and collects the pods, log and exits of one.
import type { KubeObject } from "../../../core/kube/kube.ts";
import { labelsOf } from "../../../core/kube/kube.ts";
import { momentAt } from "../../../kubernetes/health/times.ts";
import { appLabel, isSchedule, isSuspended } from "../../../kubernetes/spark/application.ts";
import type { Exit } from "../../../kubernetes/spark/state.ts";
import {
  driverOf,
  errorOf,
  executorsOf,
  exitIn,
  hasEnded,
  newestFirst,
  scheduleOf,
  stateOf,
} from "../../../kubernetes/spark/state.ts";
import { keyOf, nameOf } from "../named.ts";
import { isLongOver } from "../past-failures.ts";
import { namedIn } from "../pod-groups.ts";
import type { World } from "../world.ts";
import { executorExit, podExit, sparkContainer } from "./exits.ts";

export interface Run {
  readonly app: KubeObject;
  readonly driver: KubeObject | undefined;
  readonly pods: readonly KubeObject[];
  /** The end of the driver's log. */
  readonly log: string;
  readonly exit: Exit | null;
  /** The exits of the executors that failed in this run. Events of earlier runs name other pods. */
  readonly exits: readonly Exit[];
}

/** Returns a schedule's runs, newest first. For an application, returns the application. */
export function runsOf(world: Pick<World, "all">, object: KubeObject): readonly KubeObject[] {
  if (!isSchedule(object)) return [object];
  const { namespace, name } = nameOf(object);
  return world
    .all("SparkApplication")
    .filter((app) => scheduleOf(app) === name && nameOf(app).namespace === namespace)
    .toSorted(newestFirst);
}

export const isUnsettled = (app: KubeObject): boolean =>
  !["COMPLETED", "SUCCEEDING"].includes(stateOf(app)) && (hasEnded(app) || !isSuspended(app));

/**
 * False for a run that completed, is suspended, failed days ago or has a later run of its schedule. A failed run that
 * is the target always counts.
 */
export function isRelevantRun(world: World, app: KubeObject): boolean {
  if (!isUnsettled(app)) return false;
  if (!hasEnded(app) || (world.target !== null && keyOf(world.target) === keyOf(nameOf(app)))) return true;
  const schedule = world.get(namedIn(app, "ScheduledSparkApplication", scheduleOf(app)));
  if (schedule !== undefined) return runsOf(world, schedule)[0] === app;
  return !isLongOver(world, app, momentAt(app, "status", "terminationTime") ?? world.at);
}

export function runOf(world: World, app: KubeObject): Run {
  const { namespace, name } = nameOf(app);
  const pod = (one: string) => world.get(namedIn(app, "Pod", one));
  const driver = pod(driverOf(app));
  const failed = executorsOf(app).filter(({ state }) => state === "FAILED");
  return {
    app,
    driver,
    pods: world.all("Pod").filter((one) => nameOf(one).namespace === namespace && labelsOf(one)[appLabel] === name),
    log: driver === undefined ? "" : world.log(driver, sparkContainer(driver)?.name ?? ""),
    exit: podExit(driver) ?? exitIn(errorOf(app)),
    exits: failed.flatMap((one) => executorExit(one.pod, pod(one.pod), world.events(nameOf(app))) ?? []),
  };
}
