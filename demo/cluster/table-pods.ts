// Builds a pod's table row: ready containers, status, restarts and node.
import { condition } from "./controllers/context.ts";
import { asNumber, asObjects, asString, at, type Json, type JsonObject } from "./json.ts";
import type { KubeObject } from "./object.ts";
import { age } from "./table-age.ts";

const isSidecar = (pod: KubeObject, { name }: JsonObject): boolean =>
  asObjects(at(pod, "spec", "initContainers")).some((one) => one.name === name && one.restartPolicy === "Always");

/** Undefined once no init container holds the pod. */
function initText(pod: KubeObject): string | undefined {
  if (condition(pod, "Initialized")?.status !== "False") return undefined;
  const statuses = asObjects(at(pod, "status", "initContainerStatuses"));
  const index = statuses.findIndex(
    (one) => at(one, "state", "terminated", "exitCode") !== 0 && !(isSidecar(pod, one) && one.started === true),
  );
  if (index < 0) return undefined;
  const state = statuses[index]?.state;
  const reason = asString(at(state, "terminated", "reason") ?? at(state, "waiting", "reason"), "PodInitializing");
  return `Init:${reason === "PodInitializing" ? `${index}/${statuses.length}` : reason}`;
}

/** The word `kubectl get pods` shows under STATUS. */
function podStatusText(pod: KubeObject): string {
  const statuses = asObjects(at(pod, "status", "containerStatuses"));
  let text = asString(at(pod, "status", "reason"), asString(at(pod, "status", "phase"), "Pending"));
  for (const status of [...statuses].reverse()) {
    const waiting = asString(at(status, "state", "waiting", "reason"));
    const ended = at(status, "state", "terminated");
    if (waiting !== "") text = waiting;
    else if (ended !== undefined) text = asString(at(ended, "reason"), `ExitCode:${asNumber(at(ended, "exitCode"))}`);
  }
  return pod.metadata.deletionTimestamp === undefined ? (initText(pod) ?? text) : "Terminating";
}

export function podRow(pod: KubeObject, nowMs: number): readonly Json[] {
  const init = asObjects(at(pod, "status", "initContainerStatuses"));
  const sidecars = init.filter((status) => isSidecar(pod, status));
  const statuses = [...sidecars, ...asObjects(at(pod, "status", "containerStatuses"))];
  const ready = statuses.filter((status) => status.ready === true).length;
  return [
    pod.metadata.name,
    `${ready}/${asObjects(at(pod, "spec", "containers")).length + sidecars.length}`,
    podStatusText(pod),
    restartText(initText(pod) === undefined ? statuses : init, nowMs),
    age(pod.metadata.creationTimestamp, nowMs),
    asString(at(pod, "status", "podIP"), "<none>"),
    asString(at(pod, "spec", "nodeName"), "<none>"),
    asString(at(pod, "status", "nominatedNodeName"), "<none>"),
    "<none>",
  ];
}

function restartText(statuses: readonly JsonObject[], nowMs: number): string {
  const restarts = statuses.reduce((sum, status) => sum + asNumber(status.restartCount), 0);
  const last =
    statuses
      .map((status) => asString(at(status, "lastState", "terminated", "finishedAt")))
      .sort()
      .at(-1) ?? "";
  return restarts === 0 || last === "" ? String(restarts) : `${restarts} (${age(last, nowMs)} ago)`;
}
