// Tests whom a claimed request supersedes, how it stops between two changes, and what follows from each way in which its writing ends.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Request } from "../../../src/core/records/request.ts";
import { type Refusal, refuse } from "../../../src/core/refusal.ts";
import { stopEarlierWatches } from "../../../src/dispatch/execute/execute.ts";
import { finishExecution } from "../../../src/dispatch/execute/finish-execution.ts";
import { handOverWatchers } from "../../../src/dispatch/execute/verify.ts";
import type { ApplyOutcome, ExecutionContext, Watchers } from "../../../src/dispatch/handling.ts";
import { executing, held, verifying } from "../../approvals/fixtures.ts";
import { makeQuestion, start } from "../../approvals/make.ts";
import { current, depsOn, insert, sharedStore } from "../on-store.ts";
import { stage } from "./approved-request.ts";

const store = await sharedStore();

/** Returns the request as it is afterwards, and whether its result is being watched. */
async function finish(request: Request, carried: ApplyOutcome): Promise<Request & { readonly isWatched: boolean }> {
  const watchers: Watchers = new Map();
  const acting = { deps: depsOn(store), watchers } as ExecutionContext;
  await finishExecution(acting, request, { holder: held, carried });
  const isWatched = watchers.has(request.id);
  await handOverWatchers(watchers);
  return { ...(await current(store, request)), isWatched };
}

test("only a request that was typed as a verb that stops supersedes an earlier one on its object", async () => {
  const { deps, request } = await stage(store);
  const earlier = await insert(store, { ...verifying(), plan: request.plan });
  const verbs = new Map([["rollback", { stops: true }]]);
  const acting = { deps: { ...deps, verbs }, watchers: new Map() } as unknown as ExecutionContext;
  const typedAs = { ...makeQuestion({ verb: "promote" }), step: "promote" };
  await stopEarlierWatches(acting, { ...request, plan: { ...request.plan, typedAs } });
  assert.equal((await current(store, earlier)).state, "verifying");
  await stopEarlierWatches(acting, request);
  assert.equal((await current(store, earlier)).state, "superseded");
});

test("once the bot refuses all changes, the rest of a plan is not written", async () => {
  const changes = ["first", "second"].map(
    (name) => ({ kind: "setting", setting: "access-review", item: name, before: null, after: { name } }) as const,
  );
  let locked: Refusal | null = null;
  const settingChanged = async () => {
    locked = refuse("halted", "The audit log is broken.", "Tell the admin of the bot.");
  };
  const deps = { settingChanged, checkChangesAllowed: () => locked };
  const { request, run } = await stage(store, { draft: { changes }, deps });
  await run({ writes: true });
  const { state, says } = await current(store, request);
  assert.deepEqual(
    [state, says],
    ["failed", "1 of 2 changes were written, 1 were not. Stopped: The audit log is broken."],
  );
  assert.doesNotMatch(JSON.stringify(await store.settings.get("access-review")), /second/);
});

test("a runner that lost its claim records nothing more", async () => {
  const request = await insert(store, executing());
  assert.deepEqual(await finish(request, { kind: "lost", message: "taken over" }), { ...request, isWatched: false });
});

test("a runner that leaves ends its lease, so that another one goes on at once", async () => {
  const { state, execution } = await finish(await insert(store, executing()), { kind: "left" });
  assert.deepEqual([state, execution?.leaseUntil], ["executing", start]);
});

test("a result is watched once all changes are recorded as written, and not otherwise", async () => {
  for (const [sample, isWatched] of [
    [verifying(), true],
    [executing(), false],
  ] as const) {
    const request = await insert(store, sample);
    assert.equal((await finish(request, { kind: "all-written", request })).isWatched, isWatched);
  }
});

test("the undo of a release supersedes that release", async () => {
  const { deps, request } = await stage(store);
  const earlier = await insert(store, verifying());
  const plan = { ...request.plan, applied: { undoes: earlier.id } };
  await stopEarlierWatches({ deps, watchers: new Map() }, { ...request, plan });
  assert.equal((await current(store, earlier)).state, "superseded");
});

test("a request that another runner has written meanwhile does not supersede itself", async () => {
  const { deps, request } = await stage(store);
  const own = await insert(store, { ...verifying(), plan: request.plan });
  const verbs = new Map([["rollback", { stops: true }]]);
  await stopEarlierWatches({ deps: { ...deps, verbs }, watchers: new Map() }, own);
  assert.equal((await current(store, own)).state, "verifying");
});

test("an undo supersedes its change, unless its pull request is not merged yet", async () => {
  const { deps, request } = await stage(store);
  const earlier = await insert(store, verifying());
  const undo = { ...request, undoes: { request: earlier.id } };
  const acting = { deps, watchers: new Map() };

  const changes = [{ kind: "commit", delivery: "pullRequest" }];
  await stopEarlierWatches(acting, { ...undo, plan: { ...undo.plan, changes } });
  assert.equal((await current(store, earlier)).state, "verifying");
  await stopEarlierWatches(acting, undo);
  assert.equal((await current(store, earlier)).state, "superseded");
});
