// Tests each step after a restore on a real store: recording, resetting and accepting, with crashes and two replicas.

import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { features } from "../../src/app/features.ts";
import { Restores } from "../../src/app/restores.ts";
import { findOwnPod } from "../../src/cli/accept/own-pod.ts";
import { acceptCommand, acceptCommandWhileDown, programInImage } from "../../src/core/files/accept-command.ts";
import { textAt } from "../../src/core/json/json.ts";
import type { JobHandlers } from "../../src/core/ports/jobs.ts";
import { allJobKinds } from "../../src/core/ports/stored-jobs.ts";
import type { Request } from "../../src/core/records/request.ts";
import type { Deps } from "../../src/dispatch/deps.ts";
import { withRestoreHold } from "../../src/dispatch/restore/jobs.ts";
import { mayAskAgain } from "../../src/dispatch/restore/requests.ts";
import { resetAfterRestore } from "../../src/dispatch/restore/reset.ts";
import { both } from "../approvals/fixtures.ts";
import { manualClock, requestId, sampleGrant, sampleRequest, temporaryStore } from "../store/samples.ts";
import { writeTemporaryFile } from "../support/temporary-file.ts";
import { current, depsOn } from "./on-store.ts";

const now = manualClock().now();
const { plan, requester } = sampleRequest();
const waiting = (over: Partial<Request> = {}): Request =>
  sampleRequest({ state: "pending", requirement: both, ...over });
const execution = { runner: "r0", fence: 1, leaseUntil: now, startedAt: now, steps: [] };

async function restored(t: TestContext, more: Partial<Deps> = {}) {
  const clock = manualClock();
  const store = await temporaryStore(t, { clock });
  const deps = depsOn(store, {
    clock,
    features: features.filter(({ name }) => /^(access|canary)/.test(name)),
    ...more,
  });
  await store.transact((tx) => tx.settings.set("restored", { id: "a1", at: now, takenAt: now, entries: 0, head: "" }));
  const replica = () => new Restores({ store, clock, auditChannel: async () => null });
  const codes = async () => (await store.audit.list({ afterSeq: -1, limit: 100 })).map(({ code }) => code);
  return { store, deps, replica, codes, reset: () => resetAfterRestore(deps) };
}

test("only a request whose earlier execution would be noticed may be approved again", () => {
  const restart = { ...plan, verb: "run" };
  for (const [what, over, may] of [
    ["it sets a state", {}, true],
    ["its start is still to come", { plan: { ...restart, notBefore: now + 1 } }, true],
    ["its start has passed", { plan: { ...restart, notBefore: now } }, false],
    ["it needs no approval", { requirement: null }, false],
    ["it was running", { state: "executing", execution }, false],
    ["it can't be decrypted", { isUnreadable: true }, false],
    ["it changes nothing that can be compared", { plan: { ...plan, changes: [] } }, false],
    ["it changes a setting", { plan: { ...plan, changes: [{ kind: "setting" }] } }, true],
    ["it enrols a passkey", { plan: { ...plan, changes: [{ kind: "setting", setting: "passkey" }] } }, false],
    ["it has expired", { expiresAt: now }, false],
    ["it is a step of a run", { under: {} }, false],
    ["it is an automatic undo", { undoes: {} }, false],
    ["it is a grant", { plan: { ...plan, access: {} } }, false],
    ["it is temporary", { plan: { ...plan, end: {} } }, false],
    ...["effect", "commit", "release", "of a later version"].map(
      (kind) => [kind, { plan: { ...plan, changes: [{ kind }] } }, false] as const,
    ),
  ] as const)
    assert.equal(mayAskAgain(waiting(over as Partial<Request>), now), may, what);
});

test("a restored copy of the database brings none of Slack's last answers back", async (t) => {
  const { store, reset } = await restored(t);
  const facts = { kind: "member", name: "ana", zone: "UTC" } as const;
  await store.transact((tx) => tx.slackAnswers.put({ id: "person:U1", at: now, facts }));
  await reset();
  assert.deepEqual(await store.slackAnswers.all(), []);
});

test("Guarantee (audit): A restore is recorded and reset once, whichever replica starts first or dies in between", async (t) => {
  let dies = true;
  const dying = { name: "dying", onTransition: async () => assert.ok(!dies, "killed") };
  const { store, replica, codes, reset } = await restored(t, { features: [dying] });
  const before = waiting({
    brokenGlass: { version: 1, digest: plan.digest, voidedAt: null, by: requester, reason: "down", at: now } as never,
  });
  await store.transact((tx) => tx.requests.insert(before));
  const first = replica();
  await assert.rejects(first.resetWith(reset), /killed/);
  await assert.rejects(first.accept("a1", { halts: false }), /killed/);
  assert.notEqual(first.refusal(), null, "accepted, and not reset");
  assert.deepEqual(await current(store, before), before);
  dies = false;
  const others = [replica(), replica()];
  await Promise.all(others.map((one) => one.resetWith(reset)));
  assert.deepEqual(
    others.map((one) => one.refusal()),
    [null, null],
  );
  assert.deepEqual(await codes(), ["store.restored", "restore.accepted", "request.replanned"]);
  const { version, nonce, brokenGlass } = await current(store, before);
  assert.deepEqual([version, nonce === before.nonce, brokenGlass?.voidedAt], [2, false, now]);
});

test("the same loss is one restore, also after its acceptance, and another loss is another", async (t) => {
  const { replica, codes, reset } = await restored(t);
  const [one, late] = [replica(), replica()];
  const loss = { why: "it is shorter", signed: 9, key: "first" };
  await one.resetWith(reset);
  await one.noticeLoss(loss);
  await one.accept("another", { halts: false });
  assert.equal(one.waiting()?.id, "a1");
  await one.accept("a1", { halts: false });
  await late.noticeLoss(loss);
  assert.equal(late.refusal(), null);
  await late.noticeLoss({ ...loss, key: "second" });
  assert.ok(late.needsReset() && late.waiting()?.isDetected);
  assert.deepEqual(await codes(), ["store.restored", "restore.accepted", "store.restored"]);
});

test("a restore is reset and accepted once, and its halt replaces no earlier one", async (t) => {
  const { store, replica, codes, reset } = await restored(t);
  const halt = { by: "ana", at: now, reason: "a leak" };
  await store.transact((tx) => tx.settings.set("halted", halt));
  const counted = t.mock.fn(reset);
  const one = replica();
  await one.resetWith(counted);
  for (const each of [one, replica()]) await each.accept("a1", { halts: true });
  assert.deepEqual(await codes(), ["store.restored", "restore.accepted"]);
  assert.deepEqual([await store.settings.get("halted"), counted.mock.callCount()], [halt, 1]);
});

test("nothing is reset without a restore, or after the restore has been reset", async (t) => {
  const onRestore = t.mock.fn(async () => undefined);
  const { store, reset } = await restored(t, { features: [{ name: "counting", onRestore }] });
  await reset();
  await reset();
  await store.transact((tx) => tx.settings.set("restored", null));
  await reset();
  assert.deepEqual([onRestore.mock.callCount(), await store.settings.get("restored")], [1, null]);
});

test("a replica that repeats its loss does not replace a later one", async (t) => {
  const { store, replica } = await restored(t);
  const [one, two] = [replica(), replica()];
  const loss = { why: "it is shorter", signed: 9, key: "first" };
  await one.noticeLoss(loss);
  await two.noticeLoss({ ...loss, key: "second" });
  await one.noticeLoss(loss);
  assert.equal(textAt(await store.settings.get("restored"), "loss", "key"), "second");
});

test("a damaged setting refuses changes too", async (t) => {
  const { store, replica } = await restored(t);
  await store.transact((tx) => tx.settings.set("restored", true));
  const one = replica();
  await one.refresh();
  assert.match(one.refusal()?.hint ?? "", /accept restore unknown/);
});

test("armed undos, next stages, sign-ins, delegations, access reviews and grants that may have begun all end", async (t) => {
  const { store, reset } = await restored(t);
  const done = { state: "done", endedAt: now, execution } as const;
  const armed = sampleRequest({ ...done, id: requestId("1"), autoUndo: { state: "armed", left: {} as never } });
  const staged = sampleRequest({
    ...done,
    id: requestId("2"),
    plan: { ...plan, followUp: { verb: "apply", args: {} } },
  });
  const account = { teamId: "T1", userId: "U1" };
  const link = {
    issuer: "https://idp",
    subject: "ada",
    claims: {},
    groups: [],
    linkedAt: 1,
    seenAt: 1,
    steppedUpAt: null,
  };
  const signIn = { id: "s", linkHash: "l", browserHash: null, half: null, expiresAt: now + 1, revision: 1 };
  const lent = { id: "d-1", from: requester, to: requester, groups: [], madeAt: now, until: now + 1, endedAt: null };
  await store.transact(async (tx) => {
    for (const [request, kind] of [
      [armed, "auto-undo"],
      [staged, "follow-up"],
    ] as const) {
      await tx.requests.insert(request);
      await tx.jobs.put({ id: `${kind}:${request.id}`, kind, request: request.id, dueAt: now });
    }
    await tx.links.insert({ id: "l1", account, link, endedAt: null, revision: 1 } as never);
    const terms = { id: "ar-1", reviewers: "leads", until: now, unanswered: "revoke", channelId: "C2" };
    await tx.settings.set("campaign", { ...terms, by: { ...requester }, state: "open", items: [], gaps: [] });
    await tx.signIns.insert(signIn as never);
    await tx.delegations.insert(lent as never);
    await tx.grants.insert(sampleGrant({ id: requestId("3") }));
    await tx.grants.insert(sampleGrant({ id: requestId("4"), notBefore: now + 1 }));
  });
  assert.ok(await store.signIns.byLink("l"));
  await reset();
  assert.equal((await current(store, armed)).autoUndo?.state, "not-undone");
  assert.equal((await current(store, staged)).followUpAskedAt, now);
  assert.deepEqual(
    (await store.links.all()).map(({ endedAt }) => endedAt),
    [now],
  );
  assert.deepEqual([await store.signIns.byLink("l"), await store.delegations.inForce(now)], [null, []]);
  assert.equal(textAt(await store.settings.get("campaign"), "state"), "over");
  const grants = await Promise.all(["3", "4"].map((id) => store.grants.get(requestId(id))));
  assert.deepEqual(
    grants.map((one) => one?.state),
    ["ending", "planned"],
  );
});

test("what has ended already is not ended again", async (t) => {
  const { store, deps, codes } = await restored(t);
  const autoUndo = { state: "not-undone", says: "It helped." } as const;
  const change = sampleRequest({ state: "done", endedAt: now, execution, autoUndo });
  const link = { issuer: "https://idp", subject: "ada", claims: {}, groups: [], linkedAt: 1, seenAt: 1 };
  await store.transact(async (tx) => {
    await tx.requests.insert(change);
    for (const kind of ["auto-undo", "follow-up"] as const)
      await tx.jobs.put({ id: `${kind}:${change.id}`, kind, request: change.id, dueAt: now });
    const account = { teamId: "T1", userId: "U1" };
    await tx.links.insert({ id: "l1", account, link, endedAt: 1, revision: 1 } as never);
  });
  const stored = await current(store, change);
  // It was in force when the reset read it.
  const inForce = async () => [{ id: "d-1", from: requester, to: requester, groups: [] }];
  await resetAfterRestore({ ...deps, store: { ...store, delegations: { ...store.delegations, inForce } } } as never);
  assert.deepEqual([await current(store, change), await codes()], [stored, []]);
});

test("a temporary change that may have been sent is undone, and a canary that may have passed is not", async (t) => {
  const { store, reset } = await restored(t);
  const [change] = plan.changes;
  const canary = { to: "new", workload: { name: "new" }, steps: [10, 50, 100], everyMs: 60_000 };
  const at = (step: number) => ({ write: "made", canary, course: { step, next: null, readings: [] } });
  const cases = { "1": { write: "none" }, "2": at(1), "3": at(2) };
  await store.transact(async (tx) => {
    for (const [name, more] of Object.entries(cases)) {
      const id = requestId(name);
      const end = { afterMs: 1, field: ["spec"], before: [], during: [] };
      await tx.requests.insert(sampleRequest({ id, state: "executing", execution, plan: { ...plan, end } }));
      const object = change?.kind === "object" ? change.object : null;
      await tx.temporaryChanges.put({
        ...end,
        id,
        title: "",
        channelId: "C1",
        object,
        ending: null,
        outcome: null,
        trouble: null,
        ...more,
      } as never);
    }
  });
  await reset();
  const left = await Promise.all(Object.keys(cases).map((name) => store.temporaryChanges.get(requestId(name))));
  assert.deepEqual(
    left.map((one) => [one?.write, one?.ending !== null, one?.outcome?.kind]),
    [
      ["unsure", true, undefined],
      ["unsure", true, undefined],
      ["made", false, "changed"],
    ],
  );
  const { state, execution: held } = await current(store, { id: requestId("1") });
  assert.deepEqual([state, held?.fence], ["unknown", 2]);
});

test("Guarantee (audit): No job runs before a restore is reset, and none that changes something before it is accepted", async () => {
  const runs = async (state: { readonly needsReset: boolean; readonly isWaiting: boolean }) => {
    const ran: string[] = [];
    const all = Object.fromEntries([...allJobKinds, "new"].map((kind) => [kind, async () => void ran.push(kind)]));
    const restores = { needsReset: () => state.needsReset, waiting: () => (state.isWaiting ? {} : null) };
    for (const run of Object.values(withRestoreHold(all as unknown as JobHandlers, restores, manualClock())))
      await run({} as never, new AbortController().signal);
    return ran;
  };
  assert.deepEqual(await runs({ needsReset: true, isWaiting: false }), []);
  const meanwhile = await runs({ needsReset: false, isWaiting: true });
  assert.ok(meanwhile.includes("grant-end"));
  for (const kind of ["recover", "timed", "auto-undo", "run", "schedule", "callback", "mark", "prune", "new"])
    assert.ok(!meanwhile.includes(kind), kind);
  assert.equal((await runs({ needsReset: false, isWaiting: false })).length, allJobKinds.length + 1);
});

test("in a pod, the command is given for kubectl exec, and for the maintenance pod if the bot does not start", (t) => {
  const file = writeTemporaryFile(t, "namespace", "tools");
  const podOf = (HOSTNAME: string, program = programInImage) =>
    findOwnPod({ KUBERNETES_SERVICE_HOST: "10.0.0.1", HOSTNAME }, program, file);
  const exec = (name: string) => `kubectl -n tools exec deployment/${name} -- node /app/dist/src/cli.js accept log 12`;
  const pod = podOf("ops-bot-7d4b9c6f5d-x2k8q");
  assert.equal(acceptCommand("log 12", pod), exec("ops-bot"));
  assert.ok(acceptCommandWhileDown("log 12", pod).startsWith(`\`${exec("ops-bot-maintenance")}\` with`));
  assert.equal(acceptCommand("log 12", podOf("ops-bot-maintenance-7d4b9c6f5d-x2k8q")), exec("ops-bot-maintenance"));
  const ofBackup = { KUBERNETES_SERVICE_HOST: "10.0.0.1", HOSTNAME: "countersign-backup-29950757-x2k8q" };
  assert.match(acceptCommand("", findOwnPod(ofBackup, programInImage, `${file}.none`)), /deployment\/countersign -- /);
  assert.equal(acceptCommand("log 12", podOf("ci-7d4b9c6f5d-x2k8q", "/home/ci/cli.js")), "countersign accept log 12");
});
