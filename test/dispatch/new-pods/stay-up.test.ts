// Tests the wait for new pods on scripted statuses, in simulated time.
import assert from "node:assert/strict";
import { test } from "node:test";
import { refuse } from "../../../src/core/refusal.ts";
import { watchWorkload } from "../../../src/dispatch/new-pods/watch-workload.ts";

const kind = { kind: "StatefulSet", group: "apps", resource: "statefulsets" };
const object = { cluster: "production", kind, namespace: "shop", name: "db", uid: "" };
const time = (second: number): string => new Date((1_000 + second) * 1_000).toISOString();
const spec = (image = "v1") => ({ containers: [{ name: "app", image }] });
const ownerReferences = [{ kind: "StatefulSet", name: "db", controller: true }];

function pod({ uid = "a", restarts = 0, state = "running", ranFor = 0, createdAt = 0 } = {}) {
  const lastState = restarts > 0 ? { terminated: { startedAt: time(0), finishedAt: time(ranFor) } } : {};
  const containerStatuses = [{ name: "app", restartCount: restarts, state: { [state]: {} }, lastState }];
  const metadata = { uid, creationTimestamp: time(createdAt), ownerReferences };
  return { metadata, spec: spec(), status: { containerStatuses } };
}

const workload = ({ image = "v1", observedGeneration = 2 } = {}) => ({
  metadata: { generation: 2 },
  spec: { template: { spec: spec(image) }, updateStrategy: { type: "RollingUpdate" } },
  status: { observedGeneration, readyReplicas: 1, updatedReplicas: 1 },
});

/** Both functions get the second. The request's time ends after two minutes. */
async function play(podsAt, workloadAt = (_second: number) => workload(), usualExits = 0): Promise<string> {
  let second = 0;
  const timeout = new AbortController();
  const wait = async (ms: number) => {
    second += ms / 1_000;
    if (second >= 120) timeout.abort();
  };
  const clock = { now: () => Date.parse(time(second)), wait };
  const clustersOf = (caller: string) => {
    const list = async (query) => {
      const items = query.kind === "pods" ? podsAt(second, caller) : [workloadAt(second)];
      return Array.isArray(items) ? { items } : refuse(items, "No.", "");
    };
    return { get: () => ({ kindOf: async (word) => word, list }), as: (next) => clustersOf(next.kind) };
  };
  const timing = { clock, signal: timeout.signal, since: clock.now(), minUptimeMs: 15_000, usualExits };
  const end = await watchWorkload(object, { ...timing, clusters: clustersOf("person"), report() {} });
  return `${end.kind} at ${second}${end.object === null ? ", unnamed" : ""}`;
}

const exitsEvery = (seconds: number) => (s: number) => [pod({ restarts: Math.floor(s / seconds), ranFor: seconds })];
const stories = {
  "a pod runs": ["up at 15", () => [pod()]],
  "it exits once at its start": ["up at 18", (s) => [pod({ restarts: Math.min(s, 1) })]],
  "it exits between any two reads": ["keeps-exiting at 12", exitsEvery(3)],
  "it exits every 16 s": ["keeps-exiting at 63", (s) => exitsEvery(16)(s + 2)],
  "its second run is a little longer": ["keeps-exiting at 72", (s) => exitsEvery(20)(s + 8)],
  "it is in back-off": ["keeps-exiting at 0", () => [pod({ restarts: 3, state: "waiting" })]],
  "it exited often, and runs now": ["up at 15", () => [pod({ restarts: 5 })]],
  "it starts as roughly as the old pods": ["up at 21", (s) => [pod({ restarts: Math.min(s, 5) })], undefined, 4],
  "one of two exits": ["keeps-exiting at 48", (s) => [pod({ uid: "b" }), ...exitsEvery(12)(s)]],
  "it is evicted again and again": ["waiting at 120", (s) => [pod({ uid: `${Math.floor(s / 9)}` })]],
  "an old pod crashes": ["up at 15", () => [pod(), pod({ uid: "b", restarts: 9, state: "waiting", createdAt: -60 })]],
  "an added pod finds no node": ["up at 15", (s) => (s ? [pod(), pod({ uid: "b", state: "waiting" })] : [pod()])],
  "no pod is new": ["none at 0", () => [pod({ createdAt: -60 })]],
  "the controller is late": ["up at 18", (s) => (s ? [pod()] : []), (s) => workload({ observedGeneration: s ? 2 : 1 })],
  "somebody sets another image": ["replaced at 3", () => [pod()], (s) => workload({ image: `v${s}` })],
  "the cluster is unreachable for a while": ["up at 30", (s) => (s > 0 && s < 30 ? "cluster-unreachable" : [pod()])],
  "it stays unreachable": ["unread at 120", (s) => (s > 0 ? "cluster-unreachable" : [pod()])],
  "only the bot may list pods": ["up at 15, unnamed", (_, who) => (who === "bot" ? [pod()] : "cluster-forbids")],
  "nobody may": ["unread at 0, unnamed", () => "cluster-forbids"],
};

for (const [name, [expected, ...script]] of Object.entries(stories))
  test(`${name}: ${expected}`, async () => assert.equal(await play(...script), expected));
