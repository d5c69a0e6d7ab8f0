// Counts the calls with which one of many pull requests waits for a review, on the fake of each host.
import assert from "node:assert/strict";
import { hash } from "node:crypto";
import { type TestContext, test } from "node:test";
import type { FakeSystem } from "../../../../demo/fakes/system/fake.ts";
import { awaitMerge } from "../../../../src/features/git/run/await-merge.ts";
import { openPollBudget } from "../../../../src/features/git/run/poll-budget.ts";
import { minute, start } from "../../../approvals/make.ts";
import { hosts } from "../../../integrations/git/fakes.ts";
import { openFake } from "../../../support/git-hosts.ts";
import { openStage, type Staged } from "./stage.ts";

const stage = await openStage();
const waitingCount = 50;
const mergeBy = start + 60 * minute;

/** The store lists as many copies of the request, which other replicas may be watching. */
async function amongMany(t: TestContext) {
  const staged = await stage(t);
  const pull = await staged.propose();
  staged.git.protections.set("main", { needsReview: true });
  const request = await staged.advance({ pullRequest: { number: pull.number, url: "", mergeBy } });
  const others = Array.from({ length: waitingCount - 1 }, (_, index) => ({ ...request, id: `r-${index}` }));
  const { store } = staged.deps;
  const requests = { get: () => store.requests.get(staged.id), list: async () => others };
  staged.deps.store = { ...store, requests } as never;
  return { ...staged, pull, request };
}

/** Like GitHub, it answers 304 for a body that the caller has. */
async function serve(t: TestContext, { git }: Staged, name: string) {
  const [system, fakeOf] = hosts.find(([host]) => host.name === name) ?? assert.fail();
  const fake = fakeOf(git);
  const calls = { full: 0, notModified: 0 };
  const answer: FakeSystem["answer"] = (call) => {
    const usual = fake.answer(call);
    const etag = `W/"${hash("sha256", JSON.stringify(usual))}"`;
    const isSame = call.headers["if-none-match"] === etag;
    calls[isSame ? "notModified" : "full"] += 1;
    return isSame ? { status: 304 } : { ...usual, headers: { etag } };
  };
  return { calls, repository: (await openFake(t, system, { ...fake, answer })).repository };
}

test("Guarantee (git): fifty pull requests that wait for an hour use less than half of a limit of 5,000 calls", async (t) => {
  for (const [{ name }] of hosts) {
    const staged = await amongMany(t);
    const { calls, repository } = await serve(t, staged, name);
    const result = await awaitMerge(staged.acting, { ...staged.run, repository }, staged.clock.afterLooks(99));
    t.diagnostic(`${name}: ${calls.full * waitingCount} calls, and ${calls.notModified * waitingCount} with 304`);
    assert.match(result ?? "", /not merged in time. The Git host wants its own review/);
    assert.ok(calls.full * waitingCount < 2_500);
  }
});

test("on GitHub an unchanged pull request costs only 304s, and the next poll sees a change", async (t) => {
  const staged = await amongMany(t);
  const { calls, repository } = await serve(t, staged, "github-repositories");
  const poller = { charge: () => undefined };
  const first = await repository.pullRequest(1, poller);
  const { full } = calls;
  assert.deepEqual(await repository.pullRequest(1, poller), first);
  assert.deepEqual(calls, { full, notModified: full });
  Object.assign(staged.pull, { review: "approved" });
  assert.notDeepEqual(await repository.pullRequest(1, poller), first);
  const { notModified } = calls;
  await repository.pullRequest(1);
  assert.equal(calls.notModified, notModified, "the read before a merge uses no cache");
});

test("old pull requests slow down no rollback, no new one and no other host, and get a last poll in time", async (t) => {
  const { run, request, clock } = await amongMany(t);
  clock.set(start + 30 * minute);
  const pauseOf = (more: object, identity = run.change.identity) => {
    const budget = openPollBudget({ ...run, change: { ...run.change, identity } });
    budget.charge(100);
    return budget.pauseMs({ ...request, ...more });
  };
  assert.equal(await pauseOf({}), 29 * minute);
  assert.equal(await pauseOf({ plan: { ...request.plan, restored: {} } }), 0);
  assert.equal(await pauseOf({ execution: { ...request.execution, startedAt: clock.now() } }), 0);
  assert.equal(await pauseOf({}, "https://other.example"), 0);
});
