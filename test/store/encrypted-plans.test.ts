// Tests what the store keeps of a plan with hidden values, for how long, and after its key was replaced or lost.
import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { message } from "../../src/core/messages/message.ts";
import type { Store, Tx } from "../../src/core/ports/store.ts";
import { objectChanges, type Plan } from "../../src/core/records/plan.ts";
import type { Request } from "../../src/core/records/request.ts";
import type { Run, StepResult } from "../../src/core/records/run.ts";
import type { TimedEdit } from "../../src/core/records/timed-edit.ts";
import { dayMs } from "../../src/core/time/duration.ts";
import { rowsIn } from "../cli/backup/installation.ts";
import { accountLink } from "../identity/make.ts";
import { findInFiles } from "../support/find-in-files.ts";
import { loseKey, replaceKey } from "./key-changes.ts";
import {
  manualClock,
  sampleGrant,
  sampleMessage,
  sampleRequest,
  temporaryDirectory,
  temporaryStore,
} from "./samples.ts";

const [password, random, short] = ["heron-saddle-5521", "Jv5Rn8Qx2Mc7Tz4Lk9Wb3Yd6", "k9#vQ"];
const secrets = [password, random, short];
const env = [
  { name: "DB_PASSWORD", value: password },
  { name: "PARTNER", value: random },
  { name: "PIN_SECRET", value: short },
];
const sample = sampleRequest();
const { id } = sample;
const [scale = assert.fail()] = objectChanges(sample.plan.changes);
const workload = (image: string) => ({ spec: { template: { spec: { containers: [{ name: "app", image, env }] } } } });
const change = { ...scale, call: { ...scale.call, body: [random] }, before: workload("a:v1"), after: workload("a:v2") };
const execution = { runner: "a", fence: 1, leaseUntil: 0, startedAt: 0, steps: [] };
const withPlan = (more: Partial<Plan> = {}): Request => ({
  ...sample,
  plan: { ...sample.plan, changes: [change], ...more },
});
const undoBy = (args: Record<string, string>): Partial<Plan> => ({
  undo: { kind: "command", invocation: { verb: "set env", args }, says: `Set ${Object.values(args)} again` },
});
const timedEdit = {
  id,
  object: scale.object,
  fields: [{ path: ["data", "PARTNER"], before: random, after: "none" }],
  invocation: { verb: "set config", args: { data: `PARTNER=${random}` } },
  isSpelled: true,
} as unknown as TimedEdit;

async function storeWith(t: TestContext, request: Request) {
  const [directory, clock] = [temporaryDirectory(t), manualClock()];
  const open = () => temporaryStore(t, { directory, clock });
  const store = await open();
  await store.transact((tx) => tx.requests.insert(request));

  const read = async (from: Store = store) => (await from.requests.get(id)) ?? assert.fail();
  const end = async (more: Partial<Request>) => {
    const ended = { ...(await read()), revision: 2, endedAt: clock.now(), ...more };
    await store.transact((tx) => tx.requests.replace(ended, 1));
  };
  const isEncrypted = () => rowsIn(join(directory, "store.db"), "SELECT secret FROM requests")[0]?.secret !== null;
  const eraseAfter = (ms: number) => {
    clock.set(clock.now() + ms);
    return store.eraseUnneededPlans();
  };
  return { directory, store, open, read, end, isEncrypted, eraseAfter };
}

const viaOwners = {
  "Helm's values": { kind: "release", name: "app", objects: [change], hooks: [], set: { pin: short, id: random } },
  "a commit's edits": {
    kind: "commit",
    objects: [change],
    waiting: { commits: [], objects: [change] },
    files: [{ path: "app.yaml", splices: [{ offset: 0, length: 1, text: `value: ${short}` }] }],
  },
};
const places: Record<string, object> = {
  "its objects and its call": {},
  "its undo": undoBy({ variables: `PARTNER=${random}` }),
  "what the policy is asked": { sets: [{ key: "OTHER", value: short, isUntyped: true }] },
  "a note": { notes: [`It had ${password}.`] },
  ...Object.fromEntries(Object.entries(viaOwners).map(([name, one]) => [name, { changes: [one] }])),
};

for (const [place, more] of Object.entries(places))
  test(`Guarantee (secrets): The store has a plan's hidden values only encrypted, also in ${place}`, async (t) => {
    const request = withPlan(more);
    const { directory, read, end } = await storeWith(t, request);
    assert.deepEqual(await read(), request);
    await end({ state: "done", execution });
    assert.deepEqual(findInFiles(directory, secrets), []);
  });

test("Guarantee (secrets): A verdict keeps no undo of another request that spells a hidden value", async (t) => {
  const commands = [`set env web PARTNER=${random}`, `set env web DB_PASSWORD=${password}`, "set env web LEVEL=info"];
  const suspects = commands.map((undoCommand) => ({ at: 0, key: "r-other", shownIn: [], undoCommand }));
  const { directory, read } = await storeWith(t, { ...sample, afterChange: { workloads: [], verdict: { suspects } } });

  const kept = (await read()).afterChange.verdict.suspects.map(({ undoCommand }) => undoCommand);
  assert.deepEqual(kept, [undefined, undefined, "set env web LEVEL=info"]);
  assert.deepEqual(findInFiles(directory, secrets), []);
});

test("a weak password that is also a name changes no title", async (t) => {
  const side = { metadata: { name: "checkout" }, data: { password: "checkout" } };
  const { read, end } = await storeWith(t, withPlan({ changes: [{ ...change, before: side, after: side }] }));
  await end({ state: "cancelled" });
  const { plan, invocation } = await read();
  assert.deepEqual([plan.title, invocation], [sample.plan.title, sample.invocation]);
  assert.match(JSON.stringify(plan.changes), /"password":"\*\*\* \(/);
});

test("a plan that never ran, or hides nothing, is encrypted until its end", async (t) => {
  for (const [request, ending] of [
    [withPlan(), { state: "cancelled" }],
    [sample, { state: "done", execution }],
  ] as const) {
    const { end, isEncrypted } = await storeWith(t, request);
    assert.equal(isEncrypted(), true);
    await end(ending);
    assert.equal(isEncrypted(), false);
  }
});

test("the plan of a manifest stays encrypted after its end only if it hides a value", async (t) => {
  const invocation = { verb: "apply", args: { manifest: "kind: Deployment" } };
  for (const [request, hidesValue] of [
    [withPlan(), true],
    [sample, false],
  ] as const) {
    const { read, end, isEncrypted } = await storeWith(t, { ...request, invocation });
    await end({ state: "done", execution });
    assert.equal(isEncrypted(), hidesValue);
    assert.deepEqual((await read()).invocation.args, {});
  }
});

test("Guarantee (secrets): A day after a change, only its redacted plan is left", async (t) => {
  const { store, read, end, isEncrypted, eraseAfter } = await storeWith(t, withPlan());
  await end({ state: "done", execution });
  assert.equal(await eraseAfter(dayMs), 0);
  assert.match(JSON.stringify(await read()), new RegExp(password));

  assert.equal(await eraseAfter(1), 1);
  const left = await read();
  assert.doesNotMatch(JSON.stringify(left), new RegExp(secrets.join("|")));
  assert.match(JSON.stringify(left.plan.changes), /a:v1.*DB_PASSWORD.*a:v2/);
  await store.transact((tx) => tx.requests.replace({ ...left, revision: 3 }, 2));
  assert.equal(isEncrypted(), false);
});

const users: Record<string, (tx: Tx) => Promise<unknown>> = {
  "a job": (tx) => tx.jobs.put({ id: "a", kind: "execute", request: id, dueAt: 0 }),
  "a return": (tx) => tx.timedEdits.put(timedEdit),
  "a grant": (tx) => tx.grants.insert(sampleGrant({ id })),
  "a suspension": (tx) => tx.temporaryChanges.put({ id: "r-other", hold: { rollbacks: [id] } } as never),
  "a run": (tx) => tx.runs.put({ id, request: id, state: "running", startedAt: 0 } as Run),
  "a schedule": (tx) => tx.schedules.put({ id, nextAt: 1 } as never),
};

for (const [user, put] of Object.entries(users))
  test(`an ended plan stays encrypted while ${user} needs it`, async (t) => {
    const { store, end, eraseAfter } = await storeWith(t, withPlan());
    await end({ state: "done", execution });
    await store.transact(put);
    assert.equal(await eraseAfter(30 * dayMs), 0);
  });

for (const args of [{ undo: id }, { from: `request/${id}` }, { variables: `PARTNER=${random}` }])
  test(`an ended plan stays encrypted for an undo by ${Object.keys(args)}`, async (t) => {
    const { end, eraseAfter } = await storeWith(t, withPlan(undoBy(args)));
    await end({ state: "done", execution });
    assert.equal(await eraseAfter(30 * dayMs), 0);
  });

const card = sampleMessage({ message: message("A card", [{ kind: "code", text: password }]) });
const step: StepResult = {
  ...{ name: "set", role: "step", position: 0, outcome: "done", says: "Done." },
  changed: { undo: timedEdit.invocation, uids: [] },
};

const link = accountLink("U1", "ana");

async function filledStore(t: TestContext) {
  const here = await storeWith(t, withPlan());
  await here.store.transact(async (tx) => {
    await tx.links.insert(link);
    await tx.refreshTokens.put(link, { token: password, claimedUntil: 0 });
    await tx.outbox.put(card);
    await tx.timedEdits.put(timedEdit);
    await tx.runs.addResult({ id, request: id } as Run, step);
    await tx.outputs.insert({ request: id } as never);
    await tx.savedRows.insert({ request: id } as never);
    await tx.appliedReleases.insert({ request: id, release: { clusterUid: "u", name: "app" } } as never);
    await tx.grantTokens.put(id, { token: password, expiresAt: 1, server: "", certificateAuthority: null });
  });
  await here.store.close();
  return here;
}

const readMessage = async (store: Store) => (await store.outbox.after(0, 1)).rows[0]?.message;

test("Guarantee (secrets): A new key encrypts all again, so the old key can be destroyed", async (t) => {
  const { directory, open, read } = await filledStore(t);
  assert.deepEqual(findInFiles(directory, secrets), []);
  const oldCiphertext = String(rowsIn(join(directory, "store.db"), "SELECT secret FROM requests")[0]?.secret);
  const oldKey = replaceKey(directory);
  await (await open()).close();
  rmSync(oldKey);

  const store = await open();
  assert.deepEqual(await read(store), withPlan());
  assert.deepEqual(await readMessage(store), card.message);
  assert.deepEqual([await store.timedEdits.get(id), await store.runs.results(id)], [timedEdit, [step]]);
  for (const saved of [store.outputs.get(id), store.savedRows.get(id), store.appliedReleases.saved(id)])
    assert.notEqual(await saved, null);
  assert.equal((await store.transact((tx) => tx.grantTokens.take(id)))?.token, password);
  assert.equal((await store.transact((tx) => tx.refreshTokens.get(link)))?.token, password);
  assert.deepEqual(findInFiles(directory, [oldCiphertext.slice(0, 60), ...secrets]), []);
});

test("without its key, each record is read in a form that can't be taken for the whole", async (t) => {
  const { directory, open, read } = await filledStore(t);
  loseKey(directory);
  const store = await open();

  const { isUnreadable, plan } = await read(store);
  assert.deepEqual([isUnreadable, plan.title], [true, sample.plan.title]);
  assert.match(JSON.stringify(await readMessage(store)), /A card.*can't be decrypted/);
  assert.equal((await store.runs.results(id))[0]?.changed?.undo, null);

  const edit = (await store.timedEdits.get(id)) ?? assert.fail();
  await store.transact((tx) => tx.timedEdits.put(edit));
  assert.deepEqual([(await store.timedEdits.get(id))?.isUnreadable, edit.isSpelled], [true, false]);
});
