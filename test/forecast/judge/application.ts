// Builds a small random application in a namespace and on nodes of its own, and removes it.
import { at, type JsonObject, listAt, mapAt } from "../../../src/core/json/json.ts";
import type { SeededRandom } from "../../faults/history/random.ts";
import type { Api } from "./api.ts";
import {
  collectionOf,
  conditionOf,
  kindOf,
  nameOf,
  ofKind,
  pathTo,
  referenceTo,
  type State,
  uidOf,
} from "./objects.ts";
import type { Waits } from "./settle.ts";
import { claimSpec, drawWorkload, type Site } from "./workloads.ts";

type Create = (manifest: JsonObject) => Promise<JsonObject>;

const keepers = ["Deployment", "StatefulSet", "DaemonSet"];

export async function buildApplication(api: Api, waits: Waits, random: SeededRandom, name: string): Promise<State> {
  const site: Site = { name, disks: ["fast", "slow"].slice(0, random.pick([1, 2, 2])) };
  const created: JsonObject[] = [];
  const create: Create = async (manifest) => {
    const object = await api.send("POST", collectionOf(kindOf(manifest), name), manifest);
    created.push(object);
    return object;
  };

  for (const manifest of listBasics(site)) await create(manifest);
  await waits.reach(name, "its nodes and accounts", (state) => isPrepared(state, site));

  const kinds = [random.pick(keepers), ...random.shuffled([...keepers, "Job", "CronJob", "Pod"]).slice(0, 2)];
  for (const [index, kind] of kinds.entries()) {
    const workload = await create(drawWorkload(random, site, kind, ["web", "cart", "mail"][index]));
    await addCompanions(create, random, workload);
  }

  const owned: readonly JsonObject[] = [
    { kind: "ConfigMap", metadata: { name: "notes" }, data: { text: "one" } },
    { kind: "PersistentVolumeClaim", metadata: { name: "uploads" }, spec: claimSpec },
    drawWorkload(random, site, "Deployment", "helper"),
  ];
  for (const manifest of random.shuffled(owned).slice(0, random.int(3))) {
    const candidates = created.filter(
      (object) => at(object, "metadata", "namespace") !== undefined || kindOf(object) === "Node",
    );
    const owners = random.shuffled(candidates).slice(0, random.pick([1, 1, 2]));
    await create({ ...manifest, metadata: { name: nameOf(manifest), ownerReferences: owners.map(referenceTo) } });
  }

  await waits.reach(name, "all its objects", (state) => created.every((one) => state.map(uidOf).includes(uidOf(one))));
  return waits.settle(name, []);
}

function listBasics({ name, disks }: Site): readonly JsonObject[] {
  const nodes = disks.map((disk, index) => ({
    kind: "Node",
    metadata: { name: `${name}-${"ab"[index]}`, labels: { site: name, disk } },
    spec: { taints: [{ key: "site", value: name, effect: "NoSchedule" }] },
  }));
  return [
    { kind: "Namespace", metadata: { name } },
    ...nodes,
    { kind: "ServiceAccount", metadata: { name: "runner" } },
    { kind: "ConfigMap", metadata: { name: "settings" }, data: { mode: "fast" } },
    { kind: "Secret", metadata: { name: "keys" }, stringData: { key: "not a secret" } },
  ];
}

/** A new node has a second taint until it is ready. */
function isPrepared(state: State, { disks }: Site): boolean {
  const nodes = ofKind(state, "Node").filter(
    (node) => conditionOf(node, "Ready") === "True" && listAt(node, "spec", "taints").length === 1,
  );
  return nodes.length === disks.length && ofKind(state, "ServiceAccount").length === 2;
}

async function addCompanions(create: Create, random: SeededRandom, workload: JsonObject): Promise<void> {
  const kind = kindOf(workload);
  const name = nameOf(workload);
  const metadata = { name };
  if (kind === "Job") return;
  if (kind === "CronJob") {
    const ownerReferences = [{ ...referenceTo(workload), controller: true }];
    const spec = mapAt(workload, "spec", "jobTemplate", "spec");
    await create({ kind: "Job", metadata: { name: `${name}-1`, ownerReferences }, spec });
    return;
  }

  const labels = mapAt(at(workload, "spec", "template") ?? workload, "metadata", "labels");
  const selector = random.pick([labels, labels, { app: name }, { tier: labels.tier }]);
  const containerPort = at(
    at(workload, "spec", "template") ?? workload,
    "spec",
    "containers",
    0,
    "ports",
    0,
    "containerPort",
  );
  const ports = [{ name: "http", port: 80, targetPort: random.pick(["http", containerPort ?? 0]) }];
  await create({ kind: "Service", metadata, spec: { selector, ports, clusterIP: random.pick(["", "None"]) } });

  if (random.often(0.3)) {
    const paths = [{ path: "/", pathType: "Prefix", backend: { service: { name, port: { number: 80 } } } }];
    await create({ kind: "Ingress", metadata, spec: { rules: [{ host: `${name}.example.test`, http: { paths } }] } });
  }
  if (random.often(0.3))
    await create({
      kind: "PodDisruptionBudget",
      metadata,
      spec: { minAvailable: 1, selector: { matchLabels: labels } },
    });
  if (["Deployment", "StatefulSet"].includes(kind) && random.often(0.3)) {
    // Nobody serves this metric, so only the bounds count.
    const metrics = [
      { type: "Pods", pods: { metric: { name: "load" }, target: { type: "AverageValue", averageValue: "1" } } },
    ];
    const scaleTargetRef = { apiVersion: "apps/v1", kind, name };
    await create({ kind: "HorizontalPodAutoscaler", metadata, spec: { scaleTargetRef, maxReplicas: 3, metrics } });
  }
}

/** Removes what keeps controllers busy or holds an address. To delete the namespace costs several times as much. */
export async function removeApplication(api: Api, name: string, state: State): Promise<void> {
  for (const kind of ["HorizontalPodAutoscaler", "Service", ...keepers, "ReplicaSet", "Job", "Pod"])
    if (ofKind(state, kind).length > 0)
      await api.send("DELETE", collectionOf(kind, name), { propagationPolicy: "Background", gracePeriodSeconds: 0 });
  for (const node of ofKind(state, "Node")) await api.send("DELETE", pathTo(node));
}
