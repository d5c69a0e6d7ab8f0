// Tests that the list of features is complete, and that the kernel fails closed where a feature is missing.

import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { type TestContext, test } from "node:test";
import { openBenchDispatch } from "../../bench/support/dispatch.ts";
import { makeDispatch } from "../../src/app/dispatch.ts";
import { features } from "../../src/app/features.ts";
import { verbs } from "../../src/commands/index.ts";
import { allJobKinds } from "../../src/core/ports/stored-jobs.ts";
import { refuse } from "../../src/core/refusal.ts";
import { applyChanges } from "../../src/dispatch/execute/apply-changes.ts";
import { checkStart, confirmResult, findVerb, goalWatcher, offerChange } from "../../src/dispatch/hooks.ts";
import { temporaryDirectory } from "../store/samples.ts";

async function dispatchWith(t: TestContext, chosen = features) {
  const { deps, close } = await openBenchDispatch(temporaryDirectory(t));
  t.after(close);
  return makeDispatch({ ...deps, features: chosen }, { credentialsIn: async () => [] });
}

const { signal } = new AbortController();
const job = (kind) => ({ id: `${kind}:r-0000000`, kind, request: "r-0000000", dueAt: 0 });

test("each folder of src/features is in the list once, under its own name", () => {
  const folders = [...readdirSync("src/features"), "guessing"];
  assert.deepEqual(features.map(({ name }) => name).toSorted(), folders.toSorted());
});

test("each port that a verb needs is given by the kernel or a feature", async (t) => {
  const { handling } = await dispatchWith(t);
  const person = await handling.deps.people.person("U0BENCH01");
  const missing = [...verbs.values()].flatMap((verb) =>
    verb.needs
      .filter((port) => handling.portsFor(person, verb)[port] === undefined)
      .map((port) => `${verb.name}: ${port}`),
  );
  assert.deepEqual(missing, []);
});

test("a verb gets the catalogue of roles that is in force now, and not the one of the start", async (t) => {
  const { deps, close } = await openBenchDispatch(temporaryDirectory(t));
  t.after(close);
  let accepted = deps.inForce();
  const { handling } = makeDispatch({ ...deps, inForce: () => accepted }, { credentialsIn: async () => [] });
  const person = await deps.people.person("U0BENCH01");
  const catalogue = () => handling.portsFor(person, verbs.get("grant")).grants.catalogue;
  assert.equal(catalogue(), accepted.access);
  accepted = { ...accepted, access: { ...accepted.access, roles: [] } };
  assert.equal(catalogue(), accepted.access);
});

test("each kind of job has exactly one handler: the kernel's, or one feature's", async (t) => {
  const { jobs } = await dispatchWith(t, []);
  const withoutHandler = [];
  // The composition adds the handler of `prune`.
  for (const kind of allJobKinds.filter((one) => one !== "prune" && one !== "backup"))
    await jobs[kind](job(kind), signal).catch((error) => {
      if (error.message === `no feature handles “${kind}” jobs`) withoutHandler.push(kind);
    });
  assert.deepEqual(withoutHandler.toSorted(), features.flatMap((one) => Object.keys(one.jobs ?? {})).toSorted());
});

test("no two features watch the same kind of goal", () => {
  const kinds = features.flatMap(({ goals = {} }) => Object.keys(goals));
  assert.deepEqual(kinds, [...new Set(kinds)]);
});

test("Guarantee (execution): A change or result whose feature is missing fails, and is never reported as done", async () => {
  const deps = { features: [], verbs, clock: { now: () => 0 } };
  for (const kind of ["procedure", "commit", "release"]) {
    const input = { maySend: async () => null, mustLeave: () => false };
    const change = await applyChanges({ deps }, { plan: { changes: [{ kind }] } }, input);
    assert.deepEqual([change.kind, change.outcome], ["stopped", "failed"]);
  }
  for (const kind of ["procedure", "canary", "endpoints", "access", "validation"])
    assert.equal((await goalWatcher(deps, kind)({ deps }, {}, { signal })).kind, "aborted");
  assert.equal((await checkStart(deps, { under: { run: "r-0000000" } }))?.code, "no-such-verb");
  assert.equal(findVerb(deps, "runbook create"), undefined);
  assert.equal(findVerb({ features, verbs }, "runbook create")?.name, "runbook create");
});

test("one feature's refusal stands, whatever the others say", async () => {
  const no = refuse("busy", "No.", "");
  const agrees = { name: "agrees", checkStart: async () => null, confirm: async () => async () => null };
  const refuses = { name: "refuses", checkStart: async () => no, confirm: async () => no };
  const rollsBack = { name: "rolls back", confirm: async () => async () => no };
  assert.equal(await checkStart({ features: [agrees, refuses, agrees] }, {}), no);
  assert.equal(await confirmResult({ features: [agrees, refuses, agrees] }, {}), no);
  assert.equal(await (await confirmResult({ features: [agrees, rollsBack, agrees] }, {}))({}, {}), no);
});

test("a feature can't report the change of an object or a setting as made", async () => {
  const deps = { features: [{ name: "eager", applyChange: async () => ({ kind: "stepped" }) }] };
  for (const kind of ["object", "setting"])
    await assert.rejects(offerChange({ deps }, {}, { change: { kind } }), /eager can't make/);
  assert.equal((await offerChange({ deps }, {}, { change: { kind: "commit" } }))?.kind, "stepped");
});
