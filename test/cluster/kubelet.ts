// A stand-in for the kubelet, for pods with the fate `by-spec`: it writes the status that follows from their spec.
// kwok leaves such pods alone until they are deleted.
import { Agent, request } from "node:https";
import { text } from "node:stream/consumers";
import { setTimeout as pause } from "node:timers/promises";
import { type Json, type JsonObject, listAt, mapAt, textAt } from "../../src/core/json/json.ts";
import { fateKey } from "./fate-stages.ts";
import { type Lookup, type Outcome, outcomeOf } from "./kubelet-programs.ts";
import type { TestCluster } from "./test-cluster.ts";

export const bySpec = "by-spec";

/** Returns how to stop it, which throws if it had failed. */
export function startKubelet(cluster: TestCluster): () => Promise<void> {
  const agent = new Agent({ ca: cluster.caPem, keepAlive: true });
  const call = (method: string, path: string, body?: object) =>
    new Promise<JsonObject>((resolve, reject) => {
      const type = method === "PATCH" ? "application/strategic-merge-patch+json" : "application/json";
      const headers = { authorization: `Bearer ${cluster.tokenOf("admin")}`, "content-type": type };
      const asked = request(`${cluster.server}/api/v1/${path}`, { method, headers, agent }, (answer) => {
        // A pod may be gone or replaced by now.
        const isFine = (answer.statusCode ?? 500) < 300 || [404, 409].includes(answer.statusCode ?? 0);
        text(answer).then((said) => (isFine ? resolve(JSON.parse(said)) : reject(new Error(said))), reject);
      });
      asked.on("error", reject).end(body && JSON.stringify(body));
    });
  const written = new Map<string, string>();

  async function sync(): Promise<void> {
    const [pods, ...settings] = await Promise.all(["pods", "configmaps", "secrets"].map((path) => call("GET", path)));
    for (const pod of listAt(pods, "items").filter(isDue)) {
      const [namespace = "", name = "", uid = ""] = ["namespace", "name", "uid"].map((one) =>
        textAt(pod, "metadata", one),
      );
      const lookup: Lookup = (kind, wanted) =>
        listAt(settings[kind === "Secret" ? 1 : 0], "items")
          .map((one) => mapAt(one))
          .find(
            (one) => textAt(one, "metadata", "namespace") === namespace && textAt(one, "metadata", "name") === wanted,
          );
      const outcome = (container: Json) => outcomeOf(container, namespace, lookup);
      const state = JSON.stringify(statusOf(pod, outcome, ""));
      if (written.get(uid) === state) continue;
      written.set(uid, state);
      const now = new Date().toISOString();
      const { status, events } = statusOf(pod, outcome, now);
      const about = { involvedObject: { kind: "Pod", namespace, name, uid }, firstTimestamp: now, lastTimestamp: now };
      for (const event of events)
        await call("POST", `namespaces/${namespace}/events`, { metadata: { generateName: name }, ...about, ...event });
      const { resourceVersion } = mapAt(pod, "metadata");
      const answer = await call("PATCH", `namespaces/${namespace}/pods/${name}/status`, {
        metadata: { resourceVersion },
        status,
      });
      if (answer.kind === "Status") written.delete(uid);
    }
  }

  let isOn = true;
  const running = (async () => {
    while (isOn) await sync().then(() => pause(300));
  })();
  // A failure is thrown by the stop, not at some other test.
  running.catch(() => undefined);
  return async () => {
    isOn = false;
    await running.finally(() => agent.destroy());
  };
}

const isDue = (pod: Json): boolean =>
  textAt(pod, "metadata", "annotations", fateKey) === bySpec &&
  textAt(pod, "spec", "nodeName") !== "" &&
  textAt(pod, "metadata", "deletionTimestamp") === "" &&
  ["Pending", "Running"].includes(textAt(pod, "status", "phase"));

function statusOf(pod: Json, outcome: (container: Json) => Outcome, now: string) {
  const restarts = textAt(pod, "spec", "restartPolicy") !== "Never";
  const isDone = (one: Outcome): boolean => one.kind === "ends" && one.exitCode === 0;
  const [inits, containers] = [listAt(pod, "spec", "initContainers"), listAt(pod, "spec", "containers")];
  const isInitialized = inits.map(outcome).every(isDone);
  const outcomes = containers.map(
    (one): Outcome => (isInitialized ? outcome(one) : { kind: "waits", reason: "PodInitializing", message: "" }),
  );
  const containerStatuses = outcomes.map((one, index) => containerStatus(containers[index], one, restarts, now));
  const isOver = !restarts && outcomes.every(({ kind }) => kind === "ends");
  const isPending = outcomes.some(({ kind }) => kind === "waits");
  const ready = containerStatuses.every((one) => one.ready) ? "True" : "False";
  return {
    status: {
      phase: isOver ? (outcomes.every(isDone) ? "Succeeded" : "Failed") : isPending ? "Pending" : "Running",
      ...(textAt(pod, "status", "startTime") === "" || now === "" ? { startTime: now } : {}),
      conditions: ["ContainersReady", "Ready"].map((type) => ({ type, status: ready, lastTransitionTime: now })),
      initContainerStatuses: inits.map((one) => ({
        ...containerStatus(one, outcome(one), restarts && !isDone(outcome(one)), now),
        ready: isDone(outcome(one)),
      })),
      containerStatuses,
    },
    events: outcomes.flatMap((one, index) => probeEvents(textAt(containers[index], "name"), one)),
  };
}

function containerStatus(container: Json | undefined, outcome: Outcome, restarts: boolean, now: string) {
  const named = { name: textAt(container, "name"), image: textAt(container, "image"), imageID: "" };
  const down = { ...named, ready: false, restartCount: 0 };
  const { kind: _, ...words } = outcome;
  if (outcome.kind === "waits") return { ...down, state: { waiting: words } };
  if (outcome.kind === "runs" && outcome.failingProbe !== "Liveness")
    return { ...down, ready: outcome.failingProbe === undefined, state: { running: { startedAt: now } } };
  const how = outcome.kind === "runs" ? { reason: "Error", exitCode: 137 } : words;
  const ended = { terminated: { ...how, startedAt: now, finishedAt: now } };
  return restarts
    ? { ...down, restartCount: 3, state: { waiting: { reason: "CrashLoopBackOff" } }, lastState: ended }
    : { ...down, state: ended };
}

function probeEvents(name: string, outcome: Outcome): readonly JsonObject[] {
  if (outcome.kind !== "runs" || outcome.failingProbe === undefined) return [];
  const message = `${outcome.failingProbe} probe failed: dial tcp: connect: connection refused`;
  const killing = {
    type: "Normal",
    reason: "Killing",
    message: `Container ${name} failed liveness probe, will be restarted`,
  };
  return [{ type: "Warning", reason: "Unhealthy", message }, ...(outcome.failingProbe === "Liveness" ? [killing] : [])];
}
