// Tests the line of a diagnosis that lists what is not affected.
import assert from "node:assert/strict";
import { test } from "node:test";
import { diagnose } from "../../../src/commands/diagnose/diagnose.ts";
import type { Neighbour } from "../../../src/commands/diagnose/facts.ts";
import { crashing, deployment, factsOf, object, pod, replicaSet } from "./objects.ts";

const neighbour = (name: string, isWell = true): Neighbour => ({
  named: { kind: "Deployment", namespace: "shop", name },
  isWell,
});
const target = { kind: "Deployment", namespace: "shop", name: "checkout" };
const node = (status: string) => ({
  ...object("v1", "Node", "node-1", { status: { conditions: [{ type: "Ready", status }] } }),
  metadata: { name: "node-1" },
});
const quota = (used: string) =>
  object("v1", "ResourceQuota", "compute", { status: { hard: { pods: "10" }, used: { pods: used } } });
const around = (status: object) => [
  deployment(1),
  replicaSet(1, 9_000),
  pod("checkout-1-a", { status: { ...status } }),
];

test("a failing workload's answer names what around it was looked at and is well", () => {
  const neighbours = [neighbour("payments"), neighbour("cart"), neighbour("search", false), neighbour("checkout")];
  const facts = factsOf([...around(crashing()), node("True"), quota("5")], { target, neighbours });
  assert.deepEqual(diagnose(facts).unaffected, ["cart", "payments", "nodes", "quota"]);
  const many = ["a", "b", "c", "d", "e"].map((name) => neighbour(name));
  const worse = factsOf([...around(crashing()), node("False"), quota("10")], { target, neighbours: many });
  assert.deepEqual(diagnose(worse).unaffected, ["a", "b", "c", "2 more workloads"]);
});

test("where nothing fails, nothing is unaffected", () => {
  assert.deepEqual(diagnose(factsOf(around({}), { target, neighbours: [neighbour("cart")] })).unaffected, []);
});
