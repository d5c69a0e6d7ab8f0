// Adds a finished Job of a CronJob, with its pod, to the sample cluster.

import { minuteMs } from "../../src/core/time/duration.ts";
import { asObject, asObjects, asString, at, clone } from "../cluster/json.ts";
import { apiTime, controllerReference, type KubeObject } from "../cluster/object.ts";
import type { ObjectAccess } from "../cluster/objects.ts";
import { podStatus } from "../cluster/pods/pod-status.ts";

const tookMs = 40_000;

/** Gives the name of the pod. */
export function putEndedJob(objects: ObjectAccess, cron: KubeObject, startMs: number, exitCode: number): string {
  const namespace = cron.metadata.namespace ?? "";
  const name = `${cron.metadata.name}-${Math.floor(startMs / minuteMs)}`;
  const [startedAt, finishedAt] = [apiTime(startMs), apiTime(startMs + tookMs)];
  const spec = clone(asObject(at(cron, "spec", "jobTemplate", "spec")));
  asObject(at(spec, "template", "spec")).restartPolicy = "Never";
  const failed = {
    type: "Failed",
    reason: "BackoffLimitExceeded",
    message: "Job has reached the specified backoff limit",
  };
  const end = exitCode === 0 ? { type: "Complete", reason: "CompletionsReached" } : failed;
  const job = objects.put({
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: { name, namespace, ownerReferences: [controllerReference(cron)] },
    spec: { ...spec, backoffLimit: 0 },
    status: {
      ...(exitCode === 0 ? { succeeded: 1, completionTime: finishedAt } : { failed: 1 }),
      startTime: startedAt,
      conditions: [{ ...end, status: "True", lastTransitionTime: finishedAt }],
    },
  });
  const template = asObject(at(job, "spec", "template"));
  const nodeName = asString(at(asObjects([...objects.list("Node")]).at(-1), "metadata", "name"));
  const pod = objects.put({
    apiVersion: "v1",
    kind: "Pod",
    spec: { ...asObject(template.spec), nodeName },
    metadata: {
      ...asObject(template.metadata),
      name: `${name}-7xk2p`,
      namespace,
      ownerReferences: [controllerReference(job)],
    },
  });
  const ending = { reason: exitCode === 0 ? "Completed" : "Error", exitCode, startedAt, finishedAt } as const;
  const life = { state: { kind: "terminated", end: ending }, last: undefined, restarts: 0 } as const;
  const where = { kind: "Pod", namespace, name: pod.metadata.name };
  const status = podStatus({
    pod,
    init: [],
    apps: asObjects(at(pod, "spec", "containers")).map((container) => ({ spec: container, life })),
    phase: exitCode === 0 ? "Succeeded" : "Failed",
    hostIp: "172.18.0.2",
    podIp: "10.244.0.9",
    startTime: startedAt,
    time: finishedAt,
  });
  objects.editStatus(where, status, "kubelet");
  objects.backdate(where, startMs);
  objects.backdate({ kind: "Job", namespace, name }, startMs);
  return pod.metadata.name;
}
