// Tests the sums of `capacity`, the loss of a node, the forecasts, and what a person may not see.

import assert from "node:assert/strict";
import { test } from "node:test";
import { forecast, stepMs } from "../../src/commands/capacity/forecast.ts";
import { dayMs } from "../../src/core/time/duration.ts";
import { answerFor, claim, gibibyte, node, pod, quota } from "./capacity-stage.ts";

const twoNodes = [node("a", "8Gi", { zone: "one" }), node("b", "4Gi", { zone: "two" })];
const apart = (topologyKey: string) => ({
  affinity: {
    podAntiAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey, labelSelector: { matchLabels: { app: "web" } } }],
    },
  },
});
const inZone = (zone: string) => ({
  kind: "PersistentVolume",
  metadata: { name: "pv" },
  spec: {
    claimRef: { namespace: "shop", name: "data" },
    nodeAffinity: {
      required: { nodeSelectorTerms: [{ matchExpressions: [{ key: "zone", operator: "In", values: [zone] }] }] },
    },
  },
});
const mounts = { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] };

test("the room is what no running pod requests, on nodes that take pods", async () => {
  const ended = { ...pod("ended", "a", "4Gi"), status: { phase: "Succeeded" } };
  const cordoned = { ...node("c", "2Gi"), spec: { unschedulable: true } };
  const answer = await answerFor([...twoNodes, cordoned, pod("web", "a", "3Gi"), ended, pod("late", "", "64Gi")]);
  assert.match(answer, /Room on 2 nodes: 7\.9 of 8 cores, 9 of 12 GiB and 19 of 20 pods\. Left out: 1 cordoned/);
  assert.match(answer, /Waiting for a node now: 1 pod/);
});

for (const [what, objects, expected] of [
  ["its pods fit exactly", [pod("x", "a", "3Gi"), pod("y", "a", "1Gi")], /a, could be lost.*its 2 pods/],
  [
    "each pod fits, but not both",
    [pod("x", "a", "3Gi"), pod("y", "a", "2Gi")],
    /1 of its 2 pods.*\nshop\/y: no node has enough memory/,
  ],
  ["the sum fits, but no node does", [node("c", "4Gi"), pod("x", "a", "5Gi")], /shop\/x: no node has enough memory/],
  ["a DaemonSet's pod does not move", [pod("x", "a", "5Gi", {}, "DaemonSet")], /could be lost.*its 0 pods/],
  ["a pod has no controller", [pod("x", "a", "1Gi", {}, null)], /no controller creates it again/],
  ["a pod selects the node", [pod("x", "a", "1Gi", { nodeSelector: { zone: "one" } })], /no other node has its labels/],
  [
    "a pod needs a GPU",
    [pod("x", "a", "1Gi", { initContainers: [{ resources: { requests: { gpu: "1" } } }] })],
    /enough gpu/,
  ],
  [
    "its volume is in one zone",
    [pod("x", "a", "1Gi", mounts), claim("data"), inZone("one")],
    /no other node reaches its volume/,
  ],
  ["its volume is in the other zone", [pod("x", "a", "1Gi", mounts), claim("data"), inZone("two")], /could be lost/],
  [
    "replicas keep apart",
    [pod("x", "a", "1Gi", apart("zone")), pod("y", "b", "1Gi")],
    /its anti-affinity leaves no node/,
  ],
  ["an equal node is fuller", [node("c", "8190Mi"), pod("x", "c", "1Gi")], /The largest node, c, could be lost/],
] as const)
  test(`the loss of the largest node, where ${what}`, async () =>
    assert.match(await answerFor([...twoNodes, ...objects]), expected));

test("a tainted or failed node takes no pod", async () => {
  const tainted = { ...node("b", "4Gi"), spec: { taints: [{ key: "db", effect: "NoSchedule" }] } };
  assert.match(await answerFor([node("a", "8Gi"), tainted, pod("x", "a", "1Gi")]), /the other nodes have taints/);
  const down = node("b", "64Gi", {}, "Unknown");
  assert.match(
    await answerFor([node("a", "8Gi"), down, pod("x", "a", "1Gi")]),
    /node, a, can't.*\n.*no other node takes pods/,
  );
});

const history = (usedAt: (day: number) => number, days = 7) =>
  Array.from(
    { length: (days * dayMs) / stepMs + 1 },
    (_, step) => [step * stepMs, usedAt((step * stepMs) / dayMs)] as const,
  );

for (const [what, samples, expected] of [
  ["steady growth", history((day) => 2 * day), "week 10"],
  ["growth with one clean-up", history((day) => 50 + 2 * day - (day > 3 ? 40 : 0)), "week 10"],
  ["one import", history((day) => (day > 3 ? 50 : 10)), "lasts"],
  ["one import just now", history((day) => (day > 6.8 ? 50 : 10)), "lasts"],
  ["a nightly clean-up", history((day) => 10 * (day % 1)), "lasts"],
  ["a log that has run wild for a day", history((day) => 20 * Math.max(0, day - 6)), "day 1"],
  ["shrinking", history((day) => 50 - day), "lasts"],
  ["half a day of history", history((day) => day, 0.5), "unknown"],
] as const)
  test(`the forecast for ${what}`, () => {
    const found = forecast(samples, 20);
    assert.equal(found.kind === "runs-out" ? `${found.by} ${Math.round(found.inMs / dayMs)}` : found.kind, expected);
  });

const growing = (name: string, available = 20) => ({
  namespace: "shop",
  name,
  available: available * gibibyte,
  samples: history((day) => (66 + 2 * day) * gibibyte),
});

test("what runs out comes first, and a volume of its own gets a size that lasts", async () => {
  const volumes = [growing("data"), growing("nfs", 40)];
  const quotas = [{ namespace: "shop", name: "team", resource: "pods", samples: history((day) => day) }];
  const objects = [
    claim("data"),
    claim("nfs"),
    claim("unmounted"),
    quota("team", { pods: "10", gpu: "0" }, { pods: "7" }),
  ];
  const answer = await answerFor(objects, { volumes, quotas, namespace: "shop" });
  assert.match(
    answer,
    /Quota shop\/team, pods, is 70% used, and runs out in about 3 days[\s\S]*Volume shop\/data is 80% used, and runs out in about 10 days/,
  );
  assert.deepEqual(answer.match(/expand \S+ \S+/g), ["expand production:shop/persistentvolumeclaim/data 200Gi"]);
  assert.match(answer, /Not checked: 1 volume without figures/);
  assert.doesNotMatch(answer, /gpu|Room on/);
});

test("Guarantee (policy): capacity shows no volume that the person may not list, and no sums from a part of the pods", async () => {
  const denies = (verb: string, [place]) => (verb === "describe" && place.object.name === "hidden" ? "Denied." : null);
  const objects = [...twoNodes, claim("hidden"), pod("hidden", "a", "7Gi")];
  const answer = await answerFor(objects, { volumes: [growing("hidden")], denies });
  assert.match(answer, /nothing found \(incomplete\)[\s\S]*Room on the nodes needs all nodes and pods/);
  assert.doesNotMatch(answer, /hidden|could be lost/);
});

test("without Prometheus a full quota is still named, and the answer says what is missing", async () => {
  const answer = await answerFor([claim("data"), quota("team", { pods: "10" }, { pods: "10" })], { namespace: "shop" });
  assert.match(answer, /Quota shop\/team, pods, is used up[\s\S]*needs a Prometheus for production/);
});
