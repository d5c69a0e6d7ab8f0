// Tests the simulated policy question of `can-i` and policy cases for verbs that use any configured system.
import assert from "node:assert/strict";
import { test } from "node:test";
import { verbs } from "../../src/commands/index.ts";
import { simulateQuestion } from "../../src/dispatch/plan/simulate.ts";
import { makePlace, makeQuestion } from "../approvals/make.ts";

const simulating = { verbs, access: { roles: new Map(), namespace: "access" }, environmentOf: () => "" };

test("traces and search with --system are about the system, and in a namespace about that", () => {
  const systemOf = (verb: string, namespace: string | null, args: Readonly<Record<string, string>>) => {
    const places = [makePlace({ namespace, kind: "", name: "" })];
    return simulateQuestion(simulating, { ...makeQuestion({ verb, args, places }), beneficiary: null }).places[0]
      ?.system;
  };
  assert.equal(systemOf("traces", null, { system: "jaeger" }), "jaeger");
  assert.equal(systemOf("search", null, { system: "loki" }), "loki");
  assert.equal(systemOf("traces", "shop", { system: "jaeger" }), undefined);
  assert.equal(systemOf("traces", null, { system: "jaeger", namespace: "shop" }), undefined);
  assert.equal(systemOf("traces", null, { system: "loki" }), undefined);
});
