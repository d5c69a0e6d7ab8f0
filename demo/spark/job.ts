// Simulates what Spark and the kubelet do during a run.
// A job declares its needs in sparkConf: `spark.demo.needs: executor overhead 1g`, or `for ever`.
import { type JsonObject, listAt, mapAt, textAt } from "../../src/core/json/json.ts";
import { appLabel, type Role } from "../../src/kubernetes/spark/application.ts";
import { sparkMiB } from "../../src/kubernetes/spark/memory.ts";
import { runSize } from "../../src/kubernetes/spark/size.ts";
import { driverPodName, listExecutors, submissionId } from "../../src/kubernetes/spark/state.ts";
import { apiTime } from "../cluster/object.ts";
import { abortFrames, shutdownLines, taskLines } from "./log-lines.ts";

export interface Step {
  /** The application's whole new status. */
  readonly status: JsonObject;
  /** Created unless they exist, and given their status. */
  readonly pods?: readonly JsonObject[];
  readonly deletes?: readonly string[];
  /** Of reason SparkExecutorFailed. */
  readonly events?: readonly string[];
  /** Lines of the driver. */
  readonly log?: readonly string[];
}

/** No scheduler has this name, so no kubelet takes these pods. */
export const fakeScheduler = "spark-stand-in";

function podOf(
  { app, pods }: Observed,
  role: Role,
  name: string,
  [phase, state]: readonly [string, JsonObject],
): JsonObject {
  const { request, limit, requestedCores } = runSize(mapAt(app, "spec"))[role];
  const owner =
    role === "driver" ? app : (pods.find((pod) => textAt(pod, "metadata", "name") === driverPodName(app)) ?? app);
  const { name: ownerName = "", uid = "" } = mapAt(owner, "metadata");
  const container = {
    name: `spark-kubernetes-${role}`,
    image: textAt(app, "spec", role, "image") || textAt(app, "spec", "image"),
  };
  const resources = {
    requests: { cpu: String(requestedCores), memory: `${request}Mi` },
    limits: { memory: `${limit}Mi` },
  };
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: {
      name,
      namespace: textAt(app, "metadata", "namespace"),
      labels: { [appLabel]: textAt(app, "metadata", "name"), "spark-role": role },
      ownerReferences: [
        {
          apiVersion: owner === app ? textAt(app, "apiVersion") : "v1",
          kind: owner === app ? "SparkApplication" : "Pod",
          name: ownerName,
          uid,
          controller: true,
          blockOwnerDeletion: role === "driver",
        },
      ],
    },
    spec: { restartPolicy: "Never", schedulerName: fakeScheduler, containers: [{ ...container, resources }] },
    status: {
      phase,
      containerStatuses: [{ ...container, imageID: "", ready: phase === "Running", restartCount: 0, state }],
    },
  };
}

export function submitted(seen: Observed, status: JsonObject): Step {
  const driver = podOf(seen, "driver", textAt(status, "driverInfo", "podName"), [
    "Pending",
    { waiting: { reason: "ContainerCreating" } },
  ]);
  return { status: { ...status, executionAttempts: 1, applicationState: { state: "SUBMITTED" } }, pods: [driver] };
}

export function started(seen: Observed): Step {
  const { app, now } = seen;
  const running = ["Running", { running: { startedAt: apiTime(now) } }] as const;
  const count = Math.min(20, Math.max(1, runSize(mapAt(app, "spec")).executors.min));
  const prefix = `${textAt(app, "metadata", "name")}-${submissionId(app).slice(0, 8)}`;
  const names = Array.from({ length: count }, (_, index) => `${prefix}-exec-${index + 1}`);
  const executorState = Object.fromEntries(names.map((name) => [name, "RUNNING"]));
  return {
    status: { ...mapAt(app, "status"), executorState, applicationState: { state: "RUNNING" } },
    pods: [
      podOf(seen, "driver", driverPodName(app), running),
      ...names.map((name) => podOf(seen, "executor", name, running)),
    ],
    log: [
      `INFO SparkContext: Running Spark version ${textAt(app, "spec", "sparkVersion")}`,
      `INFO ExecutorPodsAllocator: Going to request ${count} executors from Kubernetes`,
      ...taskLines(count),
    ],
  };
}

/** A kubelet keeps it when the container ends. */
function driverStart({ app, pods }: Observed): JsonObject {
  const driver = pods.find((pod) => textAt(pod, "metadata", "name") === driverPodName(app));
  const [status] = listAt(driver, "status", "containerStatuses");
  const startedAt =
    textAt(status, "state", "running", "startedAt") || textAt(app, "status", "lastSubmissionAttemptTime");
  return startedAt === "" ? {} : { startedAt };
}

export function ended(seen: Observed): Step | null {
  const { app, now } = seen;
  const needs = textAt(app, "spec", "sparkConf", "spark.demo.needs");
  if (needs === "for ever") return null;
  const [role, part, amount = "0"] = needs.split(" ");
  const has = runSize(mapAt(app, "spec"))[role === "driver" ? "driver" : "executor"][
    part === "heap" ? "heap" : "overhead"
  ];
  const isShort = has < (sparkMiB(amount) ?? 0);
  const lack = part === "heap" ? { exitCode: 52, reason: "Error" } : { exitCode: 137, reason: "OOMKilled" };
  const end = !isShort
    ? { exitCode: 0, reason: "Completed" }
    : role === "driver"
      ? lack
      : { exitCode: 1, reason: "Error" };
  const all = listExecutors(app);
  const lost = isShort && role !== "driver" ? all : [];
  const errorMessage = `driver container failed with ExitCode: ${end.exitCode}, Reason: ${end.reason}`;
  return {
    status: {
      ...mapAt(app, "status"),
      terminationTime: apiTime(now),
      applicationState: isShort ? { state: "FAILING", errorMessage } : { state: "SUCCEEDING" },
      executorState: Object.fromEntries(all.map(({ pod }) => [pod, isShort ? "FAILED" : "COMPLETED"])),
    },
    pods: [
      podOf(seen, "driver", driverPodName(app), [
        isShort ? "Failed" : "Succeeded",
        { terminated: { ...end, ...driverStart(seen), finishedAt: apiTime(now) } },
      ]),
    ],
    deletes: all.map(({ pod }) => pod),
    events: lost.map(
      ({ pod }) => `Executor ${pod} failed with ExitCode: ${lack.exitCode}, Reason: ${lack.reason}, Pod Message: `,
    ),
    log: [
      ...lost.flatMap(({ id }) => [
        `ERROR TaskSchedulerImpl: Lost executor ${id}:`,
        `The executor with id ${id} exited with exit code ${lack.exitCode}.`,
        `\t termination reason: ${lack.reason}`,
      ]),
      ...(lost.length === 0
        ? []
        : [
            "org.apache.spark.SparkException: Job aborted due to stage failure: Task 7 in stage 2.0 failed 4 times, most recent failure: ExecutorLostFailure",
            ...abortFrames,
          ]),
      ...(isShort ? [] : ["INFO DAGScheduler: Job 0 finished"]),
      ...(end.reason === "OOMKilled" ? [] : shutdownLines),
    ],
  };
}

export interface Observed {
  readonly app: JsonObject;
  readonly pods: readonly JsonObject[];
  readonly now: number;
  /** For a submission. */
  readonly id: string;
}
