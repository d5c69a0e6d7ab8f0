// Tests what keeps an approved request from starting, and whether it then waits, asks for votes again, or ends.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import type { Json } from "../../../src/core/json/json.ts";
import { toPersonRef } from "../../../src/core/person.ts";
import type { Rule } from "../../../src/core/policy/policy.ts";
import type { BreakGlassUse } from "../../../src/core/records/request.ts";
import { refuse } from "../../../src/core/refusal.ts";
import { signInAgainHint } from "../../../src/core/sign-in-again.ts";
import type { Deps } from "../../../src/dispatch/deps.ts";
import { lockKeys } from "../../../src/dispatch/plan/lock-keys.ts";
import { transition } from "../../../src/dispatch/request/transition.ts";
import { asker, claim, cleo } from "../../approvals/fixtures.ts";
import { makePolicy, makeRequirement, makeRule, minute, start, votes } from "../../approvals/make.ts";
import { sampleIncident } from "../../store/incident-samples.ts";
import { auditCodes, current, directoryDown, nextId, peopleWithout, sharedStore } from "../on-store.ts";
import { newChange, type Staged, stage } from "./approved-request.ts";

const store = await sharedStore();
const notPlanned = { meanwhile: () => assert.fail("it was planned again") };
const notYet = refuse("busy", "A feature holds it back.", "");
const holdingBack = { features: [{ name: "holds", checkStart: async () => notYet }] } as unknown as Partial<Deps>;

const under = (rule: Rule): Partial<Deps> => ({
  policy: () => makePolicy([makeRule("anything", {}, { kind: "allow" }), rule]),
});

async function setFor(t: TestContext, setting: "halted" | "policy", value: Json): Promise<void> {
  await store.transact((tx) => tx.settings.set(setting, value));
  t.after(() => store.transact((tx) => tx.settings.set(setting, null)));
}

/** Runs the job, which must leave the request approved and come again. Returns what the card says. */
async function reasonToWait({ request, run }: Staged, how?: Parameters<Staged["run"]>[0]): Promise<string> {
  assert.equal((await run(how)).kind, "later");
  const { state, says } = await current(store, request);
  assert.equal(state, "approved");
  return says;
}

test("a request that is not approved is not planned again", async () => {
  for (const state of ["pending", "cancelled"] as const) {
    const { run } = await stage(store, { request: { state } });
    assert.deepEqual(await run(notPlanned), { kind: "done" });
  }
});

test("a request waits for the one that holds its target, and starts after it", async () => {
  const staged = await stage(store);
  const other = nextId();
  await store.transact((tx) => tx.locks.take(lockKeys(staged.request.plan), other));
  assert.equal(await reasonToWait(staged, notPlanned), `waiting for ${other}, which is changing the same target`);
  await store.transact((tx) => tx.locks.free(other));
  await staged.run();
  assert.equal((await current(store, staged.request)).state, "executing");
});

test("a request that can't be decrypted waits for its key, and is not planned from what is left", async () => {
  const staged = await stage(store, { request: { isUnreadable: true }, draft: { isRedacted: true } });
  assert.match(await reasonToWait(staged, notPlanned), /can't be decrypted/);
});

test("while the bot refuses all changes, a request waits and says why", async () => {
  const locked = refuse("halted", "The audit log is broken.", "Tell the admin of the bot.");
  const staged = await stage(store, { deps: { checkChangesAllowed: () => locked } });
  assert.equal(await reasonToWait(staged, notPlanned), locked.message);
});

test("during a halt a request is not planned again, and says who halted", async (t) => {
  await setFor(t, "halted", { by: "Ana", at: start, reason: "an outage" });
  assert.match(await reasonToWait(await stage(store), notPlanned), /halted since .* by Ana/);
});

test("a request that is still held up when its time to start is over needs its votes again", async () => {
  const { clock, request, run } = await stage(store, { deps: holdingBack });
  clock.set(start + 15 * minute);
  assert.deepEqual(await run(), { kind: "done" });
  assert.equal((await current(store, request)).state, "pending");
});

test("a request whose time to start ends while it is planned needs its votes again, and does not fail", async () => {
  const { clock, request, run } = await stage(store);
  assert.deepEqual(await run({ meanwhile: () => clock.set(start + 15 * minute) }), { kind: "done" });
  assert.equal((await current(store, request)).state, "pending");
});

test("a request waits for its planned start if the clock goes back while it is planned", async () => {
  const { clock, request, run } = await stage(store, { draft: { notBefore: start } });
  assert.deepEqual(await run({ meanwhile: () => clock.set(start - minute) }), { kind: "later", at: start });
  assert.equal((await current(store, request)).state, "approved");
});

test("a request waits while a feature holds it back", async () => {
  assert.equal(await reasonToWait(await stage(store, { deps: holdingBack })), notYet.message);
});

test("a closed gate is named before whatever else holds a request back", async () => {
  const quality = { dataset: "orders", is: "not-passed" } as const;
  const gate = makeRule("gate", { quality }, { kind: "deny", reason: "The orders must be checked." });
  const staged = await stage(store, { deps: { ...holdingBack, ...under(gate) } });
  assert.match(await reasonToWait(staged), /The gate of orders/);
});

test("a request waits for groups that have expired, and says how to renew them", async () => {
  const meanwhile = () => refuse("groups-too-old", "Your groups have expired.", "");
  assert.equal(await reasonToWait(await stage(store), { meanwhile }), `Your groups have expired. ${signInAgainHint}`);
});

test("break-glass is not voided while its user can't be looked up", async () => {
  const use = { by: toPersonRef(cleo), at: start, reason: "down", skipped: "all", version: 1, voidedAt: null };
  const request = { votes: [], brokenGlass: { ...use, throughFreezes: false } as BreakGlassUse };
  const staged = await stage(store, { request, deps: { people: peopleWithout("cleo") } });
  assert.equal(await reasonToWait(staged), directoryDown.message);
  assert.equal((await current(store, staged.request)).brokenGlass?.voidedAt, null);
});

test("a request does not start under a policy that another replica has just replaced", async (t) => {
  await setFor(t, "policy", { at: start });
  assert.equal(await reasonToWait(await stage(store)), "The policy changed just now.");
});

test("a plan that has changed needs the approvals that the policy asks for now", async () => {
  const requirement = makeRequirement(votes(1, "security"));
  const deps = under(makeRule("stricter", {}, { kind: "approvals", requirement }));
  const { request, run } = await stage(store, { deps });
  assert.deepEqual(await run({ changes: [newChange()] }), { kind: "done" });
  const now = await current(store, request);
  assert.equal(now.version, 2);
  assert.match(JSON.stringify(now.requirement?.need), /security/);
});

test("a request whose goal is reached already ends as done, and does not fail", async () => {
  const { request, run } = await stage(store);
  await run({ meanwhile: () => refuse("already-done", "It is done already.", "") });
  assert.deepEqual(
    [(await current(store, request)).state, await auditCodes(store, request)],
    ["done", ["execution.ended"]],
  );
});

test("no refusal is recorded for a request that another replica claims while this one plans", async () => {
  const { deps, request, run } = await stage(store);
  const meanwhile = () => transition(deps, request.id, claim(request, { runner: "r2" }));
  assert.deepEqual(await run({ meanwhile }), { kind: "done" });
  assert.deepEqual(await auditCodes(store, request), ["execution.claimed"]);
});

test("no refusal is recorded for a request that is cancelled while it is planned", async () => {
  const { deps, request, run } = await stage(store);
  const meanwhile = () => transition(deps, request.id, { kind: "cancel", by: asker, reason: null });
  assert.deepEqual(await run({ meanwhile }), { kind: "done" });
  assert.deepEqual(await auditCodes(store, request), ["request.cancelled"]);
});

test("a request keeps its locks if another replica claims it while this one plans", async () => {
  const { deps, request, run } = await stage(store);
  await run({ meanwhile: () => transition(deps, request.id, claim(request, { runner: "r2" })) });
  assert.equal(await store.transact((tx) => tx.locks.take(lockKeys(request.plan), nextId())), request.id);
});

test("a request is not planned again before its planned start", async () => {
  const { run } = await stage(store, { draft: { notBefore: start + minute } });
  assert.deepEqual(await run(notPlanned), { kind: "later", at: start + minute });
});

test("a replica leaves a request whose verb it does not know to another", async () => {
  const staged = await stage(store);
  Object.assign(staged.deps, { verbs: new Map() });
  assert.match(await reasonToWait(staged), /^waiting for a replica of another version/);
});

test("break-glass waits while nobody can be told of it", async () => {
  const use = { by: toPersonRef(cleo), at: start, reason: "down", skipped: "all", version: 1, voidedAt: null };
  const deps = { people: { ...peopleWithout(), isAway: () => true } };
  const staged = await stage(store, { request: { votes: [], brokenGlass: use as BreakGlassUse }, deps });
  assert.match(await reasonToWait(staged, notPlanned), /Break-glass waits until others can be told/);
});

test("a request waits while its requester can't be looked up, before or after it is planned", async () => {
  const staged = await stage(store);
  const loseDirectory = () => void Object.assign(staged.deps, { people: peopleWithout("asker") });
  assert.equal(await reasonToWait(staged, { meanwhile: loseDirectory }), directoryDown.message);
  assert.equal(await reasonToWait(staged, notPlanned), directoryDown.message);
});

test("a plan that has changed and that the policy denies is not put up for approval", async () => {
  const deps = under(makeRule("never", {}, { kind: "deny", reason: "Not today." }));
  const { request, run } = await stage(store, { deps });
  await run({ changes: [newChange()] });
  const { state, version } = await current(store, request);
  assert.deepEqual([state, version], ["failed", 1]);
});

test("a request that ends with an incident does not start once that is resolved", async () => {
  await store.transact((tx) => tx.incidents.put(sampleIncident("inc-1", { state: "resolved" })));
  const { request, run } = await stage(store, { request: { endsWith: "inc-1" } });
  await run();
  assert.match((await current(store, request)).says, /^Nothing was changed: It ends with inc-1, which is resolved/);
});
