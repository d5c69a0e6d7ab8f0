// Tests where a command runs: which pod is chosen, which flags fit, and what the cluster must allow first.
import assert from "node:assert/strict";
import { test } from "node:test";
import { observePlace } from "../../src/commands/exec/place.ts";
import { maxPodTimeoutMs } from "../../src/core/named/time-limits.ts";
import { isRefusal, refuse } from "../../src/core/refusal.ts";
import { kind } from "../dispatch/clusters.ts";
import { commandContext, refusedAs } from "./make.ts";

const kinds = [
  ["pods", "", "Pod"],
  ["nodes", "", "Node"],
  ["services", "", "Service"],
  ["persistentvolumeclaims", "", "PersistentVolumeClaim"],
  ["deployments", "apps", "Deployment"],
  ["replicasets", "apps", "ReplicaSet"],
  ["statefulsets", "apps", "StatefulSet"],
  ["jobs", "batch", "Job"],
  ["cronjobs", "batch", "CronJob"],
  ["rollouts", "argoproj.io", "Rollout"],
].map(([resource, group, name]) => kind(resource, group, { kind: name, shortNames: [], namespaced: name !== "Node" }));
const unknownKind = refuse("no-such-target", "The cluster has no such kind.", "Check its name.");
const forbidden = refuse("cluster-forbids", "The cluster forbids it.", "Ask its admin.");
const kindNamed = (name) => kinds.find((one) => one.kind === name) ?? unknownKind;

function make(kindName, name, { owner, metadata, ...rest } = {}) {
  const ownerReferences = owner ? [{ kind: owner.kind, ...owner.metadata, controller: true }] : [];
  const names = { name, namespace: "shop", uid: `uid-${name}` };
  return { kind: kindName, metadata: { ...names, ownerReferences, ...metadata }, ...rest };
}

const labels = { app: "cart" };
const podSpec = { containers: [{ name: "app", image: "cart:1" }] };
const botSpec = { ...podSpec, serviceAccountName: "countersign" };
const status = { phase: "Running", conditions: [{ type: "Ready", status: "True" }] };
const pod = (name, owner, more = {}) => make("Pod", name, { owner, spec: podSpec, status, ...more });
const workload = (kindName, spec = podSpec) =>
  make(kindName, "cart", { spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } } });
const deployment = workload("Deployment");
const replicaSet = (revision) =>
  make("ReplicaSet", `cart-${revision}`, {
    owner: deployment,
    metadata: { annotations: { "deployment.kubernetes.io/revision": revision } },
  });
const [older, newer] = [replicaSet("1"), replicaSet("2")];
const bare = pod("debug");
const cronJob = make("CronJob", "report", { spec: { jobTemplate: { spec: { template: { spec: podSpec } } } } });
const image = "registry.example/tools:1";

/** `denied` is one right, such as `create pods/exec` or `list services`. */
function place(target, { others = [], denied, podCommands = { free: true, images: [image] }, ...flags } = {}) {
  const ofKind = (wanted) => [target, ...others].filter((one) => one.kind === wanted.kind);
  const cluster = {
    info: { name: "production", podCommands },
    health: async () => ({ version: "v1.33.0" }),
    kinds: async () => kinds,
    kindOf: async (word) => kinds.find(({ resource }) => resource === word.split(".")[0]) ?? unknownKind,
    kindOfManifest: async (_version, name) => kindNamed(name),
    read: async (ref) => ofKind(ref.kind).find(({ metadata }) => metadata.name === ref.name) ?? null,
    list: async (query) => {
      if (denied === `list ${query.kind.resource}`) return forbidden;
      return { items: query.labelSelector?.endsWith("=countersign") ? [] : ofKind(query.kind), remaining: 0 };
    },
    canI: async (_caller, { verb, resource, subresource }) => ({
      allowed: denied !== `${verb} ${resource}${subresource ? `/${subresource}` : ""}`,
    }),
  };
  const clusters = { get: () => cluster, as: () => clusters };
  const ref = { cluster: "production", kind: kindNamed(target.kind), namespace: "shop", name: target.metadata.name };
  return observePlace(clusters, { target: ref, job: false, isFree: true, hasScript: false, ...flags }, commandContext);
}

async function placed(...args) {
  const found = await place(...args);
  assert.ok(!isRefusal(found), JSON.stringify(found));
  return found;
}

const refusal = async (...args) => refusedAs(await place(...args));

test("a command runs in a pod of the newest revision that has a ready one", async () => {
  const others = [older, newer, pod("old", older), pod("new", newer)];
  assert.equal((await placed(deployment, { others })).chosen.pod.ref.name, "new");
});

test("a pod with the workload's labels and another owner is never chosen", async () => {
  const others = [pod("stranger", make("ReplicaSet", "other"))];
  for (const target of [deployment, workload("StatefulSet")])
    assert.match(await refusal(target, { others }), /^no-such-target: .* has no ready pod\. To see why/);
});

test("the refusal names the Rollout that runs a Deployment's pods", async () => {
  const rollout = make("Rollout", "canary", { spec: { workloadRef: { kind: "Deployment", name: "cart" } } });
  assert.match(await refusal(deployment, { others: [rollout] }), /A Rollout runs its pods\. Name \S*canary as/);
});

test("a bare pod and a static pod have no workload", async () => {
  const node = make("Node", "worker-1");
  for (const target of [bare, pod("etcd", node)])
    assert.deepEqual((await placed(target, { others: [node] })).chosen.owners, []);
});

test("a new workload with the name of a pod's owner does not count as its owner", async () => {
  const owner = workload("StatefulSet");
  const successor = make("StatefulSet", "cart", { metadata: { uid: "another" } });
  assert.equal((await placed(pod("cart-0", owner), { others: [owner] })).chosen.owners[0].ref.name, "cart");
  assert.match(
    await refusal(pod("cart-0", owner), { others: [successor] }),
    /^no-such-target: The owner of .* is gone/,
  );
});

test("the flags decide between a running container, an ephemeral one and a Job", async () => {
  assert.equal((await placed(bare, { hasScript: true, timeoutMs: maxPodTimeoutMs })).mode, "exec");
  assert.equal((await placed(bare, { image })).mode, "ephemeral");
  assert.equal((await placed(deployment, { job: true, timeoutMs: maxPodTimeoutMs + 1 })).mode, "job");
  assert.equal((await placed(cronJob, { job: true })).mode, "job");
});

test("flags that don't fit each other or the target are refused", async () => {
  const cases = [
    [deployment, { job: true, image }, /^bad-argument: --job and --image can't be combined/],
    [deployment, { job: true, hasScript: true }, /^bad-argument: With --job a command has no standard input/],
    [bare, { image, hasScript: true }, /^bad-argument: With --image a command has no standard input/],
    [bare, { job: true }, /^bad-argument: --job needs a workload's template/],
    [cronJob, {}, /^bad-argument: .* keeps no pod running\. Add --job/],
    [bare, { timeoutMs: maxPodTimeoutMs + 1 }, /^bad-argument: In a running pod, the time limit is at most/],
  ];
  for (const [target, flags, expected] of cases) assert.match(await refusal(target, flags), expected);
});

test("a free command or an image that the cluster's configuration does not open is refused", async () => {
  const podCommands = { free: false, images: [] };
  assert.match(await refusal(bare, { podCommands }), /^denied-by-policy: Only named commands run/);
  assert.match(await refusal(bare, { image: "other:1" }), /^denied-by-policy: The image other:1 is not allowed/);
});

test("an image that is typed exactly as it is listed is not ambiguous", async () => {
  const podCommands = { free: true, images: [image, "tools:1"] };
  assert.equal((await placed(bare, { podCommands, image: "tools:1" })).image, "tools:1");
});

test("no command runs in a bot's pod, beside it, or in a Job from its template", async () => {
  const botPod = pod("bot", undefined, { spec: botSpec });
  const cases = [[botPod], [botPod, { image }], [workload("Deployment", botSpec), { job: true }]];
  for (const args of cases) assert.match(await refusal(...args), /^denied-by-policy: No command runs in this pod/);
});

test("a command is refused at once if the cluster would refuse it after the approval", async () => {
  const expected = /^cluster-forbids: Cluster production would refuse the command even after its approval/;
  assert.match(await refusal(bare, { denied: "create pods/exec" }), expected);
  assert.match(await refusal(deployment, { job: true, denied: "delete jobs" }), expected);
});

test("a command whose result is a log is refused if its requester may not read logs", async () => {
  const [denied, expected] = ["get pods/log", /^cluster-forbids: The result could not be read/];
  assert.match(await refusal(deployment, { job: true, denied }), expected);
  assert.match(await refusal(bare, { image, denied }), expected);
});

test("a Job is refused if a Service would send it traffic, or if the Services can't be listed", async () => {
  const others = [make("Service", "peers", { spec: { selector: labels, publishNotReadyAddresses: true } })];
  assert.match(
    await refusal(deployment, { job: true, others }),
    /^bad-argument: The Job would get traffic from \S*peers/,
  );
  assert.match(
    await refusal(deployment, { job: true, denied: "list services" }),
    /^cluster-forbids: The bot can't tell/,
  );
});

test("a Job is refused if only one pod at a time can mount one of its volumes", async () => {
  const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "data" } }];
  const others = [make("PersistentVolumeClaim", "data", { spec: { accessModes: ["ReadWriteOncePod"] } })];
  const target = workload("Deployment", { ...podSpec, volumes });
  assert.match(await refusal(target, { job: true, others }), /^bad-argument: Only one pod at a time can mount/);
});
