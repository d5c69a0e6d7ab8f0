// Tests that the facts of a read are returned only if the person could have typed that read.
import assert from "node:assert/strict";
import { test } from "node:test";
import { refuse } from "../../../src/core/refusal.ts";
import { observeRead } from "../../../src/dispatch/lookups/observe-read.ts";
import { makeRule } from "../../approvals/make.ts";
import { fakeHandling, parsedOf, person } from "../fake-handling.ts";

const allowAll = makeRule("all", {}, { kind: "allow" });

/** `facts` stands in for what `history` finds. */
async function observe(handling, facts = { revisions: [41] }) {
  const recorded = [];
  const reads = { note: (_person, verb, _channel, outcome) => recorded.push(`${verb} ${outcome}`) };
  const parsed = parsedOf("history shop/checkout");
  const read = { ...parsed, action: { ...parsed.action, observe: async () => facts } };
  const observer = { person, channelId: "C1", context: { objects: [], cluster: null, namespace: null } };
  return { observed: await observeRead({ ...handling, reads }, observer, read), recorded };
}

test("an allowed read returns its facts, and is recorded", async () => {
  assert.deepEqual(await observe(fakeHandling()), {
    observed: { facts: { revisions: [41] } },
    recorded: ["history ok"],
  });
});

test("nothing is looked up in a cluster for a person whom no rule allows the read", async () => {
  const handling = fakeHandling([makeRule("leads", { groups: ["leads"] }, { kind: "allow" })]);
  handling.deps.clusters.get("production").find = () => assert.fail("the target was looked up");
  assert.deepEqual(await observe(handling), { observed: null, recorded: [] });
});

test("a read that a rule denies in the target's namespace returns nothing", async () => {
  const deny = makeRule("not-shop", { namespaces: ["shop"] }, { kind: "deny", reason: "No." });
  assert.deepEqual(await observe(fakeHandling([allowAll, deny])), { observed: null, recorded: [] });
});

test("a read that the cluster refuses returns nothing, and is recorded as refused", async () => {
  const forbidden = refuse("cluster-forbids", "Ana may not list ReplicaSets.", "Ask for the role.");
  assert.deepEqual(await observe(fakeHandling(), forbidden), { observed: null, recorded: ["history refused"] });
});
