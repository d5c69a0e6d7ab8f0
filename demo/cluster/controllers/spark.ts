// Runs the fake Spark Operator in the sample cluster.
import { hash } from "node:crypto";
import { memoizeWeak } from "../../../src/core/async/memoize.ts";
import type { JsonObject as Given } from "../../../src/core/json/json.ts";
import { dayMs } from "../../../src/core/time/duration.ts";
import { appLabel } from "../../../src/kubernetes/spark/application.ts";
import { driverPodName } from "../../../src/kubernetes/spark/state.ts";
import type { Step } from "../../spark/job.ts";
import { type Specs, stepOf, watchedLabel } from "../../spark/operator.ts";
import { scheduleStep } from "../../spark/schedule.ts";
import { asObject, asString, at } from "../json.ts";
import { apiTime, type KubeObject, keyOf } from "../object.ts";
import { type ControllerContext, kindOf, nowMs, record, setStatus } from "./context.ts";

export const SPARK_APPS = "sparkoperator.k8s.io/sparkapplications";
export const SPARK_SCHEDULES = "sparkoperator.k8s.io/scheduledsparkapplications";
const manager = "spark-operator";

const memoryOf = memoizeWeak((_: ControllerContext) => ({ specs: new Map() as Specs, due: new Map<string, number>() }));
/** The cluster keeps what it is given and changes it; the stand-in only reads. */
const copyOf = (object: Given): KubeObject => JSON.parse(JSON.stringify(object));
const given = (object: KubeObject): Given => object as Given;

function isWatched({ registry }: ControllerContext, { metadata }: KubeObject): boolean {
  const namespace = registry.storage.get("/namespaces", { namespace: "", name: metadata.namespace ?? "" });
  return metadata.deletionTimestamp === undefined && at(namespace, "metadata", "labels", watchedLabel) !== undefined;
}

export function reconcileSpark(context: ControllerContext, app: KubeObject): void {
  const { specs, due } = memoryOf(context);
  const { uid = "", namespace, name, resourceVersion } = app.metadata;
  if (!isWatched(context, app)) return void specs.delete(uid);
  const now = nowMs(context);
  // Each state lasts a while, so that people see it.
  const leftMs = (due.get(uid) ?? 0) - now;
  if (leftMs > 0) {
    context.again(SPARK_APPS, keyOf(app), leftMs);
    return;
  }
  const pods = context.registry.storage
    .list("/pods", namespace)
    .filter((pod) => at(pod, "metadata", "labels", appLabel) === name);
  const step = stepOf(
    { app: given(app), pods: pods.map(given), now, id: hash("sha256", `${uid} ${resourceVersion}`).slice(0, 32) },
    specs,
  );
  if (step === null) return;
  due.set(uid, now + context.pace.podReadyMs / 2);
  carryOut(context, app, step);
}

function carryOut(
  context: ControllerContext,
  app: KubeObject,
  { status, pods = [], deletes = [], events = [], log = [] }: Step,
): void {
  const { registry } = context;
  const [kind, namespace] = [kindOf(context, "/pods"), app.metadata.namespace ?? ""];
  const stored = (name: string) => registry.storage.get("/pods", { namespace, name });
  for (const pod of pods.map(copyOf)) {
    const there = stored(pod.metadata.name) ?? registry.create(kind, namespace, { ...pod }, { manager });
    setStatus(context, "/pods", there, asObject(pod.status), "kubelet");
  }
  for (const name of deletes.filter(stored)) registry.delete(kind, { namespace, name }, {});
  for (const message of events)
    record(context, app, { type: "Warning", reason: "SparkExecutorFailed", message, component: manager });
  const of = {
    podUid: stored(driverPodName(given(app)))?.metadata.uid ?? "",
    container: "spark-kubernetes-driver",
    run: 0,
  };
  for (const line of log)
    context.logs.write(of, {
      timeMs: nowMs(context),
      text: /^[A-Z]{4}/.test(line) ? `${apiTime(nowMs(context))} ${line}` : line,
    });
  setStatus(context, SPARK_APPS, app, copyOf(status), manager);
}

export function reconcileSparkSchedule(context: ControllerContext, schedule: KubeObject): void {
  if (!isWatched(context, schedule)) return;
  const step = scheduleStep(given(schedule), nowMs(context));
  if (step?.run !== undefined)
    context.registry.create(kindOf(context, SPARK_APPS), schedule.metadata.namespace ?? "", copyOf(step.run), {
      manager,
    });
  if (step !== null) setStatus(context, SPARK_SCHEDULES, schedule, copyOf(step.status), manager);
  const leftMs = Date.parse(asString(at(schedule, "status", "nextRun"))) - nowMs(context);
  // A timer holds no more than some weeks.
  if (step === null && leftMs > 0) context.again(SPARK_SCHEDULES, keyOf(schedule), Math.min(leftMs, dayMs));
}
