// Tests that a change in an external system is sent once, found by its key after a lost response, and verified.

import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { openBenchDispatch } from "../../bench/support/dispatch.ts";
import { type Dispatch, makeDispatch } from "../../src/app/dispatch.ts";
import { parseRequestId } from "../../src/core/ids.ts";
import type { Rule } from "../../src/core/policy/policy.ts";
import type { Request } from "../../src/core/records/request.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import type { Deps } from "../../src/dispatch/deps.ts";
import { freezesInStore } from "../../src/dispatch/emergencies/freezes.ts";
import { openEffect } from "../../src/dispatch/execute/effects.ts";
import { temporaryDirectory } from "../store/samples.ts";
import { effectVerbs, FakeSystem } from "../support/fake-system.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { pause } from "../support/pause.ts";
import { withFastTime } from "../support/scenario-steps.ts";

const anything: Rule["match"] = {
  verbs: [],
  verbKinds: [],
  groups: [],
  clusters: [],
  environments: [],
  namespaces: [],
  kinds: [],
  names: [],
  labels: {},
  risks: [],
  args: {},
};
/** Only what names a system lets anything there. */
const allowed: Rule = {
  name: "all",
  effect: { kind: "allow" },
  replaces: null,
  match: { ...anything, system: ["notices"] },
};

interface Here {
  readonly system: FakeSystem;
  readonly deps: Deps;
  readonly clock: JumpClock;
  readonly dispatch: Dispatch;
  readonly ask: (text: string) => Promise<Request>;
}

/** Whatever is asked for is allowed at once; jobs run when a test says so. */
async function here(t: TestContext): Promise<Here> {
  const benchDispatch = await openBenchDispatch(temporaryDirectory(t));
  t.after(() => benchDispatch.close());
  const system = new FakeSystem();
  const clock = new JumpClock();
  const deps: Deps = {
    ...benchDispatch.deps,
    clock,
    freezesNow: freezesInStore(benchDispatch.store, clock),
    verbs: new Map(effectVerbs.map((verb) => [verb.name, { ...verb, system: "notices" }])),
    effects: { get: (name) => (name === "notices" ? system : null) },
    policy: () => ({ ...benchDispatch.deps.policy(), rules: [allowed] }),
  };
  const dispatch = makeDispatch(deps, { credentialsIn: async () => [] });
  t.after(() => dispatch.stop());
  const account = { enterpriseId: null, teamId: "T0LOCAL01", userId: "U0BENCH01" };
  const ask = async (text: string): Promise<Request> => {
    const origin = { account, channelId: "C1", threadTs: null, surface: "slash", deliveryKey: text } as const;
    const reply = await dispatch.surface.command({ origin, text, document: null });
    const id = parseRequestId(/r-[0-9a-z]{7}/.exec(JSON.stringify(reply))?.[0] ?? "");
    const [request] = await deps.store.requests.list({ limit: 1 });
    assert.ok(request !== undefined, JSON.stringify(reply));
    assert.ok(id === null || id === request.id);
    return request;
  };
  return { system, deps, clock, dispatch, ask };
}

const run = ({ dispatch, deps }: Pick<Here, "dispatch" | "deps">, { id }: Request, kind: "execute" | "recover") =>
  dispatch.jobs[kind](
    { id: `${kind}:${id}`, kind, request: id, dueAt: deps.clock.now() },
    new AbortController().signal,
  );

/** How it ended, however long the bot waits for it. */
function ended({ deps, clock }: Here, { id }: Request): Promise<Request> {
  const end = async (): Promise<Request> => {
    for (;;) {
      const now = await deps.store.requests.get(id);
      if (now !== null && now.endedAt !== null) return now;
      await pause();
    }
  };
  return withFastTime(clock, end());
}

async function carriedOut(at: Here, text: string): Promise<Request> {
  const request = await at.ask(text);
  void run(at, request, "execute");
  return ended(at, request);
}

/** Another process on the same store, after the first one died within its call. */
async function afterKill(at: Here, text: string): Promise<Request> {
  const request = await at.ask(text);
  void run(at, request, "execute");
  await at.system.killed.promise;
  const dispatch = makeDispatch({ ...at.deps, runner: "second" }, { credentialsIn: async () => [] });
  await dispatch.start();
  void run({ dispatch, deps: at.deps }, request, "recover");
  return ended(at, request).finally(() => dispatch.stop());
}

test("it is sent once under its key, and read back", async (t) => {
  const at = await here(t);
  const done = await carriedOut(at, "notice hello");
  assert.equal(done.state, "done");
  assert.deepEqual([...at.system.made], [[`${done.id}-0`, "hello"]]);
  assert.deepEqual(at.system.calls, [`${done.id}-0`]);
});

test("what the system refuses ends the request with its words", async (t) => {
  const at = await here(t);
  at.system.next.push("refused");
  const done = await carriedOut(at, "notice hello");
  assert.equal(done.state, "failed");
  assert.match(done.says, /The board is full/);
});

for (const how of ["lost-after", "killed-after"] as const)
  test(`Guarantee (crashes): A change in an external system is not made twice after a lost response or a crash: ${how}`, async (t) => {
    const at = await here(t);
    at.system.next.push(how);
    const done = await (how === "lost-after" ? carriedOut(at, "notice hello") : afterKill(at, "notice hello"));
    assert.equal(done.state, "done");
    assert.equal(at.system.calls.length, 1);
    assert.equal(done.execution?.steps[0]?.state, "found-done");
  });

for (const how of ["lost-before", "killed-before"] as const)
  test(`${how}: what was not made is sent again where that may be`, async (t) => {
    const at = await here(t);
    at.system.next.push(how);
    const done = await (how === "lost-before" ? carriedOut(at, "notice hello") : afterKill(at, "notice hello"));
    assert.equal(done.state, "done", done.says);
    assert.deepEqual(at.system.calls, [`${done.id}-0`, `${done.id}-0`]);
  });

for (const how of ["lost-before", "killed-before"] as const)
  test(`Guarantee (crashes): The bot never starts a run in an external system again while the first attempt may still begin: ${how}`, async (t) => {
    const at = await here(t);
    at.system.next.push(how);
    const done = await (how === "lost-before" ? carriedOut(at, "run nightly") : afterKill(at, "run nightly"));
    assert.equal(done.state, "unknown");
    assert.match(done.says, /Outcome unknown for run of board on notices: what was sent may still come/);
    assert.equal(at.system.calls.length, 1);
  });

for (const [ends, state] of [
  ["reached", "done"],
  ["failed", "failed"],
] as const)
  test(`a run that began is followed to its end: ${state}`, async (t) => {
    const at = await here(t);
    at.system.ends = ends;
    const done = await carriedOut(at, "run nightly");
    assert.equal(done.state, state);
    assert.match(done.says, /Run r-\w+-0 ended/);
  });

test("what was approved for one system is not done in another that took its name over", async (t) => {
  const at = await here(t);
  const request = await at.ask("notice hello");
  at.system.identity = "https://elsewhere.example";
  await run(at, request, "execute");
  const now = await at.deps.store.requests.get(request.id);
  assert.equal(now?.state, "cancelled");
  assert.match(now?.says ?? "", /the objects changed/);
  assert.deepEqual(at.system.calls, []);
});

test("Guarantee (execution): A running change is refused if its system's name now points to a different server than the approved one", async (t) => {
  const at = await here(t);
  const request = await at.ask("notice hello");
  const [change] = request.plan.changes;
  assert.ok(change?.kind === "effect" && change.identity === at.system.identity);
  at.system.identity = "https://elsewhere.example";
  const effect = openEffect(at.deps, request, { change, index: 0 });
  assert.match(isRefusal(effect) ? effect.message : "", /another server now than the one that was approved/);
});

test("a system that is not configured is named when it is planned", async (t) => {
  const at = await here(t);
  const deps = { ...at.deps, effects: { get: () => null } };
  const { surface } = makeDispatch(deps, { credentialsIn: async () => [] });
  const account = { enterpriseId: null, teamId: "T0LOCAL01", userId: "U0BENCH01" };
  const origin = { account, channelId: "C1", threadTs: null, surface: "slash", deliveryKey: "k" } as const;
  const reply = await surface.command({ origin, text: "notice hello", document: null });
  assert.match(JSON.stringify(reply), /The system “notices” is not configured/);
});
