// Waits until the controllers are done with an application, however slow the machine is.
import { setTimeout } from "node:timers/promises";
import { type JsonObject, textAt } from "../../../src/core/json/json.ts";
import { until } from "../../cluster/until.ts";
import type { Api } from "./api.ts";
import type { Mirror } from "./mirror.ts";
import { collectionOf, conditionOf, isRunning, ofKind, type State, uidOf } from "./objects.ts";
import { listUnfinished } from "./unfinished.ts";

export interface Waits {
  /** Resolves with the first state of the application that passes the test. */
  reach(application: string, what: string, test: (state: State) => boolean): Promise<State>;
  settle(application: string, before: State): Promise<State>;
}

/** Three times the longest timer of a controller, which is that for the pods of a deleted node. */
const withinMs = 180_000;

/** The scheduler's longest backoff, and the second after which it looks at that queue. */
const schedulerBackoffMs = 11_000;

const probes = "probes";

export async function startWaits(api: Api, mirror: Mirror): Promise<Waits> {
  const limit = { withinMs, everyMs: 100, hopeless: mirror.fault };
  const reach: Waits["reach"] = (application, what, test) =>
    until({ ...limit, what: `${application}: ${what}` }, async () => {
      const state = mirror.stateOf(application);
      return test(state) ? state : undefined;
    });

  await api.send("POST", collectionOf("Namespace"), { metadata: { name: probes } });
  const taints = [{ key: "evicts", effect: "NoExecute" }];
  // kwok leaves a node without labels alone.
  const metadata = { name: `${probes}-a`, labels: { site: probes } };
  await api.send("POST", collectionOf("Node"), { metadata, spec: { taints } });
  await reach(probes, "its account", (state) => ofKind(state, "ServiceAccount").length > 0);
  await reach(probes, "its node", (state) => state.some((node) => conditionOf(node, "Ready") === "True"));
  const nextProbe = shared(() => probe(api, reach));
  // From 1.33 on, an idle scheduler takes a pod before its backoff is over (SchedulerPopFromBackoffQ).
  const waitsOutBackoff = Number.parseInt(textAt(await api.send("GET", "/version"), "minor"), 10) < 33;

  const settle: Waits["settle"] = (application, before) =>
    until({ ...limit, what: `${application} to settle` }, async () => {
      const version = mirror.versionOf(application);
      const unfinished = listUnfinished(mirror.stateOf(application), before);
      if (unfinished.length > 0) throw new Error(`waiting for ${unfinished.join(", ")}`);

      if (waitsOutBackoff && mirror.stateOf(application).some(isUnschedulable)) await setTimeout(schedulerBackoffMs);
      for (const _ of ["first", "second"]) {
        await nextProbe();
        if (mirror.versionOf(application) !== version) throw new Error("its objects still change");
      }
      return mirror.stateOf(application);
    });
  return { reach, settle };
}

const isUnschedulable = (object: JsonObject): boolean => conditionOf(object, "PodScheduled") === "False";

/**
 * No status says that a controller has decided to do nothing. But each works off its queue in order: once a later pod
 * was made, scheduled, started and collected, and another was evicted, they have seen all that came before.
 */
async function probe(api: Api, reach: Waits["reach"]): Promise<void> {
  const metadata = { generateName: "probe-", labels: { app: "probe" } };
  const containers = [{ name: "app", image: "app:1" }];
  const template: JsonObject = { metadata, spec: { containers, nodeSelector: { "kubernetes.io/hostname": "node-a" } } };

  const evicted = await api.send("POST", collectionOf("Pod", probes), {
    metadata: { generateName: "evicted-" },
    spec: { containers, nodeName: `${probes}-a` },
  });
  await api.send("POST", collectionOf("Deployment", probes), {
    metadata,
    spec: { selector: { matchLabels: metadata.labels }, template },
  });
  await reach(probes, "a running pod", (state) => state.some((pod) => isRunning(pod) && uidOf(pod) !== uidOf(evicted)));

  await api.send("DELETE", collectionOf("Deployment", probes));
  await reach(probes, "no pod", (state) => ofKind(state, "Pod").length === 0);
}

/** Each call waits for a run that starts after it. Calls that wait together share that run. */
function shared(run: () => Promise<void>): () => Promise<void> {
  let running: Promise<void> = Promise.resolve();
  let next: Promise<void> | undefined;
  return () => {
    next ??= running.then(() => {
      next = undefined;
      running = run();
      return running;
    });
    return next;
  };
}
