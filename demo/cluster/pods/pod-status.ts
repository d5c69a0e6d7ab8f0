// Computes a pod's status from the state of its containers, as the kubelet does.
import { createHash } from "node:crypto";
import { asObjects, asString, at, type JsonObject } from "../json.ts";
import type { KubeObject } from "../object.ts";
import { qosClass } from "../strategy.ts";

type ContainerState =
  | { readonly kind: "waiting"; readonly reason: string; readonly message?: string }
  | { readonly kind: "running"; readonly startedAt: string; readonly started: boolean; readonly ready: boolean }
  | { readonly kind: "terminated"; readonly end: Ending };

export interface Ending {
  readonly reason: "Completed" | "Error" | "OOMKilled" | "StartError";
  readonly message?: string;
  readonly exitCode: number;
  readonly startedAt: string;
  readonly finishedAt: string;
}

export interface ContainerLifecycle {
  readonly state: ContainerState;
  readonly last: Ending | undefined;
  readonly restarts: number;
}

interface ContainerFacts {
  readonly spec: JsonObject;
  readonly life: ContainerLifecycle;
}

const endingJson = (end: Ending, containerId: string): JsonObject => ({
  exitCode: end.exitCode,
  reason: end.reason,
  ...(end.message === undefined ? {} : { message: end.message }),
  startedAt: end.startedAt,
  finishedAt: end.finishedAt,
  containerID: containerId,
});

export function containerId(pod: KubeObject, container: string, restarts: number): string {
  const text = Buffer.from(`${pod.metadata.uid}/${container}/${restarts}`).toString("hex").padEnd(64, "0").slice(-64);
  return `containerd://${text}`;
}

/** Every pod of an image reports the same digest. */
function imageId(image: string): string {
  const [named = "", digest = `sha256:${createHash("sha256").update(image).digest("hex")}`] = image.split("@");
  return `${named.replace(/:[^/]*$/, "")}@${digest}`;
}

function stateJson(life: ContainerLifecycle, id: string): JsonObject {
  switch (life.state.kind) {
    case "waiting":
      return {
        waiting: {
          reason: life.state.reason,
          ...(life.state.message === undefined ? {} : { message: life.state.message }),
        },
      };
    case "running":
      return { running: { startedAt: life.state.startedAt } };
    case "terminated":
      return { terminated: endingJson(life.state.end, id) };
  }
}

function containerStatus(pod: KubeObject, { spec: container, life }: ContainerFacts): JsonObject {
  const name = asString(container.name);
  const id = containerId(pod, name, life.restarts);
  const isWaiting = life.state.kind === "waiting";
  const started = life.state.kind === "running" && life.state.started;
  const lastId = containerId(pod, name, isWaiting ? life.restarts : life.restarts - 1);
  const hasRun = !isWaiting || life.last !== undefined;
  return {
    name,
    state: stateJson(life, id),
    lastState: life.last === undefined ? {} : { terminated: endingJson(life.last, lastId) },
    ready: life.state.kind === "running" && life.state.ready,
    restartCount: life.restarts,
    image: asString(container.image),
    imageID: hasRun ? imageId(asString(container.image)) : "",
    ...(hasRun ? { containerID: id } : {}),
    started,
    ...(at(container, "resources") === undefined ? {} : { resources: at(container, "resources") }),
  };
}

export interface PodFacts {
  readonly pod: KubeObject;
  readonly init: readonly (ContainerFacts & { readonly letsNextStart: boolean })[];
  readonly apps: readonly ContainerFacts[];
  readonly phase: "Pending" | "Running" | "Succeeded" | "Failed";
  readonly hostIp: string;
  readonly podIp: string;
  readonly startTime: string;
  readonly time: string;
}

function conditionJson(
  pod: KubeObject,
  next: { type: string; status: string; reason?: string; message?: string },
  time: string,
): JsonObject {
  const current = asObjects(at(pod, "status", "conditions")).find((one) => one.type === next.type);
  const since = current?.status === next.status ? asString(current.lastTransitionTime) : time;
  return { ...next, lastProbeTime: null, lastTransitionTime: since, observedGeneration: pod.metadata.generation ?? 1 };
}

function conditionsOf({ pod, init, phase, time }: PodFacts, statuses: readonly JsonObject[]): JsonObject[] {
  const unless = (containers: readonly JsonObject[], reason: string, word: string) => {
    const message = `containers with ${word} status: [${containers.map(({ name }) => asString(name)).join(" ")}]`;
    return containers.length === 0 ? { status: "True" } : { status: "False", reason, message };
  };
  const isOver = phase === "Succeeded" || phase === "Failed";
  const reason = phase === "Succeeded" ? "PodCompleted" : "PodFailed";
  const runOnce = init.filter(({ spec }) => spec.restartPolicy !== "Always").map(({ spec }) => spec.name);
  const unready = statuses.filter(({ name, ready }) => ready !== true && !runOnce.includes(name));
  const ready = isOver ? { status: "False", reason } : unless(unready, "ContainersNotReady", "unready");
  const incomplete = init.filter((one) => !one.letsNextStart).map(({ spec }) => spec);
  const initialized = unless(incomplete, "ContainersNotInitialized", "incomplete");
  return [
    { type: "PodReadyToStartContainers", status: isOver ? "False" : "True" },
    { type: "Initialized", ...initialized, ...(phase === "Succeeded" ? { reason } : {}) },
    { type: "Ready", ...ready },
    { type: "ContainersReady", ...ready },
    { type: "PodScheduled", status: "True" },
  ].map((one) => conditionJson(pod, one, time));
}

/** The whole status: phase, conditions with their transition times, and one entry per container. */
export function podStatus(facts: PodFacts): JsonObject {
  const { pod, init, apps, phase } = facts;
  const containerStatuses = apps.map((one) => containerStatus(pod, one));
  const initContainerStatuses = init.map((one) => ({
    ...containerStatus(pod, one),
    ...(one.spec.restartPolicy === "Always" ? {} : { ready: one.letsNextStart }),
  }));
  // Only the first wait has no message. Pulls and starts fail after the pod has its network.
  const hasAddress = [...init, ...apps].some(({ life: { state } }) => state.kind !== "waiting" || "message" in state);
  const ephemeral = at(pod, "status", "ephemeralContainerStatuses");
  return {
    phase,
    conditions: conditionsOf(facts, [...initContainerStatuses, ...containerStatuses]),
    hostIP: facts.hostIp,
    hostIPs: [{ ip: facts.hostIp }],
    ...(hasAddress ? { podIP: facts.podIp, podIPs: [{ ip: facts.podIp }] } : {}),
    startTime: facts.startTime,
    ...(init.length === 0 ? {} : { initContainerStatuses }),
    containerStatuses,
    ...(ephemeral === undefined ? {} : { ephemeralContainerStatuses: ephemeral }),
    qosClass: qosClass(pod),
    observedGeneration: pod.metadata.generation ?? 1,
  };
}
