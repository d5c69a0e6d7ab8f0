// Benchmark process that serves a sample cluster with 5,000 pods on 500 nodes.
// The controllers build one team's namespace, which is then copied: building all of them would take minutes.
import { setTimeout as sleep } from "node:timers/promises";
import { type SampleCluster, startSampleCluster } from "../../demo/cluster/cluster.ts";
import { at, type JsonObject } from "../../demo/cluster/json.ts";
import type { ObjectAccess } from "../../demo/cluster/objects.ts";
import { mergePatch } from "../../demo/cluster/patch/merge-patch.ts";
import type { SavedCluster } from "../../demo/cluster/persistence.ts";
import { deployment, namespace, service } from "../../demo/cluster/seed/workload.ts";
import { issue, newAuthority, validAround } from "../../test/cluster/certificates.ts";
import { detailOf, servePart } from "./serve-part.ts";

export interface BigClusterOptions {
  readonly kubeconfig: string;
  readonly teams: number;
}

/** A Deployment with two revisions and a Service. Its namespace and its node have the same name, and nothing else. */
export interface AddedWorkload {
  readonly name: string;
  readonly pods: number;
}

/** The group that may read everything. */
const readers = "sre";
const perTeam = { nodes: 25, workloads: 10, pods: 25 };
const crashing = "registry.example/shop/checkout:broken";
const admin = "admin";
const usual = {
  name: "production",
  tokens: { "token-of-admin": { user: admin, groups: ["system:masters"] } },
  brokenImages: [crashing],
};

await servePart(async () => {
  const { kubeconfig, teams } = detailOf<BigClusterOptions>();
  const cluster = await startSampleCluster({ ...usual, tls: certified(), from: copied(await oneTeam(), teams) });
  cluster.kubeconfig(admin, kubeconfig);
  return {
    facts: { pods: cluster.objects.list("Pod").length, nodes: cluster.objects.list("Node").length },
    answers: {
      /** Annotates so many healthy pods of the first team, as controllers do all day. */
      changePods(count) {
        const annotations = { "example.com/seen": new Date().toISOString() };
        for (const { metadata } of cluster.objects.list("Pod", "team-00").slice(0, Number(count)))
          cluster.objects.edit(
            { kind: "Pod", namespace: "team-00", name: metadata.name },
            { metadata: { annotations } },
          );
      },
      addWorkload: (detail) => addWorkload(cluster.objects, detail as AddedWorkload),
      /** How many calls came since it was last asked, but for the bot's watches and its pulse. */
      calls() {
        const calls = cluster.requests().filter(({ query, path }) => !query.has("watch") && path !== "/version");
        cluster.forgetRequests();
        return calls.length;
      },
    },
    stop: () => cluster.stop(),
  };
});

/** Resolves when all of its pods are ready. */
async function addWorkload(objects: ObjectAccess, { name, pods }: AddedWorkload): Promise<void> {
  const status = objects.get({ kind: "Node", name: "team-00-node-0" })?.status as JsonObject;
  objects.put({ apiVersion: "v1", kind: "Node", metadata: { name }, status });
  objects.put(namespace(name, {}));
  objects.put(service({ namespace: name, name }));

  const release = (tag: number, replicas: number): void => {
    const manifest = deployment({ namespace: name, name, image: `registry.example/shop/${name}:${tag}`, replicas });
    objects.put(mergePatch(manifest, { spec: { template: { spec: { nodeName: name } } } }));
  };
  release(1, 0);
  while (objects.list("ReplicaSet", name).length === 0) await sleep(100);

  release(2, pods);
  const where = { kind: "Deployment", namespace: name, name };
  while (at(objects.get(where), "status", "availableReplicas") !== pods) await sleep(100);
}

/** kubectl sends no token without TLS. */
function certified(): { readonly key: string; readonly cert: string; readonly ca: string } {
  const validity = validAround(new Date());
  const authority = newAuthority("bench", validity);
  const leaf = issue(authority, { commonName: "production", use: "server", ips: ["127.0.0.1"] }, validity);
  return { key: leaf.keyPem, cert: leaf.certificatePem, ca: authority.certificatePem };
}

async function oneTeam(): Promise<SavedCluster> {
  const cluster = await startSampleCluster({ ...usual, podReadyMs: 10, crashBackOffMs: 60_000, seed });
  while (!isSettled(cluster)) await new Promise((resolve) => setTimeout(resolve, 100));
  const kept = cluster.kept();
  await cluster.stop();
  return kept;
}

function seed(objects: ObjectAccess): void {
  const first = objects.get({ kind: "Node", name: "node-1" });
  const images = Array.from({ length: 50 }, (_, index) => ({
    names: [
      `registry.example/shop/service-${index}@sha256:${"0".repeat(64)}`,
      `registry.example/shop/service-${index}:1`,
    ],
    sizeBytes: 100_000_000 + index,
  }));
  for (let index = 0; index < perTeam.nodes; index += 1) {
    const name = `team-00-node-${index}`;
    const labels = { ...first?.metadata.labels, "kubernetes.io/hostname": name };
    const status = { ...(first?.status as JsonObject), images };
    objects.put({ apiVersion: "v1", kind: "Node", metadata: { name, labels }, status });
  }
  for (const name of ["node-1", "node-2", "node-3"]) objects.delete({ kind: "Node", name });
  objects.put(namespace("team-00", {}));
  const put = (name: string, image: string, replicas: number): void => {
    const of = { namespace: "team-00", name, image, replicas, cpu: "10m", env: { LOG_LEVEL: "info" } };
    objects.put(service(of));
    objects.put(deployment(of));
  };
  for (let index = 0; index < perTeam.workloads; index += 1)
    put(`service-${index}`, `registry.example/shop/service-${index}:1`, perTeam.pods);
  put("checkout", crashing, 3);
  const rbac = { apiVersion: "rbac.authorization.k8s.io/v1" };
  const roleRef = { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: readers };
  const subjects = [{ apiGroup: "rbac.authorization.k8s.io", kind: "Group", name: readers }];
  const rules = [{ apiGroups: ["*"], resources: ["*"], verbs: ["get", "list", "watch"] }];
  objects.put({ ...rbac, kind: "ClusterRole", metadata: { name: readers }, rules });
  objects.put({ ...rbac, kind: "ClusterRoleBinding", metadata: { name: readers }, roleRef, subjects });
}

function isSettled({ objects }: SampleCluster): boolean {
  const pods = objects.list("Pod").map((pod) => JSON.stringify(pod.status ?? {}));
  const ready = pods.filter((status) => status.includes('"ready":true')).length;
  const crashed = pods.filter((status) => status.includes("CrashLoopBackOff")).length;
  return ready === perTeam.workloads * perTeam.pods && crashed === 3;
}

/** What fails does so in one team alone. */
function copied({ state, ...kept }: SavedCluster, teams: number): SavedCluster {
  const names = Array.from({ length: teams }, (_, index) => `team-${String(index).padStart(2, "0")}`);
  const copiesOf = (object: object): readonly object[] => {
    const text = JSON.stringify(object);
    if (!text.includes("team-00")) return [object];
    const chosen = text.includes("checkout") ? names.slice(-1) : names;
    return chosen.map((name) => JSON.parse(withIds(text.replaceAll("team-00", name), name)) as object);
  };
  const objects = Object.fromEntries(
    Object.entries(state.objects).map(([resource, all]) => [resource, all.flatMap(copiesOf)]),
  ) as SavedCluster["state"]["objects"];
  return { ...kept, state: { ...state, objects } };
}

/** Ids differ between the copies, and fit each other within one. */
function withIds(text: string, name: string): string {
  const id = /"([0-9a-f]{6})[0-9a-f]{2}(-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12})"/g;
  return text.replaceAll(id, `"$1${name.slice(-2)}$2"`);
}
