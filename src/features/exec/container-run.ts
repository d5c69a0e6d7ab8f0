// Finds the pod and the log of a command that runs in a Job or in an ephemeral container.

import { commandLabel, ephemeralContainerName } from "../../core/kube/command-pods.ts";
import { listAt, textAt } from "../../core/kube/fields.ts";
import type { KubeObject, ObjectRef } from "../../core/kube/kube.ts";
import type { Cluster } from "../../core/ports/clusters.ts";
import type { CollectedOutput } from "../../core/records/output.ts";
import { objectChanges } from "../../core/records/plan.ts";
import { findPodCommand } from "../../core/records/pod-command.ts";
import type { Request } from "../../core/records/request.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { collectLog } from "./collector.ts";

export interface ContainerRun {
  readonly request: Request;
  /** The Job, or the pod of the ephemeral container. */
  readonly object: ObjectRef;
  readonly isJob: boolean;
  readonly container: string;
}

/** Returns null for any other request, also for a command that runs over a stream. */
export function findContainerRun(request: Request): ContainerRun | null {
  const command = findPodCommand(request.plan.changes);
  const object = command && objectChanges(request.plan.changes)[0]?.object;
  if (!command || !object) return null;
  const isJob = object.kind.kind === "Job";
  return { request, object, isJob, container: isJob ? command.container : ephemeralContainerName(request.id) };
}

export async function readRunPods(cluster: Cluster, run: ContainerRun): Promise<readonly KubeObject[] | Refusal> {
  const { request, object } = run;
  if (!run.isJob) {
    const pod = await cluster.read(object);
    if (isRefusal(pod)) return pod;
    return pod !== null && textAt(pod, "metadata", "uid") === object.uid ? [pod] : [];
  }
  const kind = await cluster.kindOfManifest("v1", "Pod");
  if (isRefusal(kind)) return kind;
  const labelSelector = `${commandLabel}=${request.id}`;
  const pods = await cluster.list({ kind, namespace: object.namespace, labelSelector, limit: 50 });
  if (isRefusal(pods)) return pods;
  return pods.items.filter((pod) =>
    listAt(pod, "metadata", "ownerReferences").every((owner) => textAt(owner, "name") === object.name),
  );
}

/** Returns null where the Job is gone, or where its name belongs to somebody else's. */
export async function readRunJob(cluster: Cluster, run: ContainerRun): Promise<KubeObject | null | Refusal> {
  const job = await cluster.readToWrite(run.object);
  return isRefusal(job) || textAt(job, "metadata", "labels", commandLabel) === run.request.id ? job : null;
}

export function readRunLog(cluster: Cluster, run: ContainerRun, pod: KubeObject): Promise<CollectedOutput | Refusal> {
  const namespace = run.object.namespace ?? "";
  return collectLog(cluster, {
    namespace,
    pod: textAt(pod, "metadata", "name"),
    container: run.container,
    podObject: pod,
  });
}
