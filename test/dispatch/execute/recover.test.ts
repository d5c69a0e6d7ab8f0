// Tests when an interrupted request is taken over, as whom, and what must still hold before a change is sent.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Config } from "../../../src/core/config/config.ts";
import type { RequestId } from "../../../src/core/ids.ts";
import { toPersonRef } from "../../../src/core/person.ts";
import type { Rule } from "../../../src/core/policy/policy.ts";
import type { People } from "../../../src/core/ports/people.ts";
import type { BreakGlass } from "../../../src/core/records/break-glass.ts";
import type { CommitChange } from "../../../src/core/records/git.ts";
import { type Refusal, refuse } from "../../../src/core/refusal.ts";
import type { Deps } from "../../../src/dispatch/deps.ts";
import { recover } from "../../../src/dispatch/execute/recover.ts";
import { checkStillAllowed } from "../../../src/dispatch/execute/still-allowed.ts";
import { ann, asker, everyone, executing } from "../../approvals/fixtures.ts";
import { codeOf, makeMatch, makePolicy, makeRequirement, makeRule, start, votes } from "../../approvals/make.ts";
import { before, frozen, live, object, written } from "./samples.ts";
import { endLease, halt, type Script, Stage, settled, takeOver } from "./stage.ts";

const gone = refuse("not-a-member", "The account is deactivated.", "Ask an admin.");
const directoryDown = refuse("identity-unknown", "The directory does not answer.", "Try again in a moment.");

/** A directory that refuses one person. */
function refusing(name: string, refusal: Refusal): { readonly people: People } {
  const person = async (id: string) => (id === name ? refusal : everyone.find((one) => one.account.userId === id));
  return { people: { person } as People };
}

function interrupted(script: Script = {}): Stage {
  const at = new Stage(script);
  endLease(at);
  return at;
}

const run = (at: Stage, id = at.stored.id) => recover(at.acting, id, () => false);

async function assertWaits(at: Stage, ms: number): Promise<void> {
  const { stored } = at;
  assert.deepEqual(await run(at), { kind: "later", at: at.now + ms });
  assert.equal(at.stored, stored);
}

test("a request that has ended, or does not exist, needs no recovery", async () => {
  const at = interrupted({ request: { state: "done" } });
  assert.deepEqual(await run(at), { kind: "done" });
  assert.deepEqual(await run(at, "r-0000000" as RequestId), { kind: "done" });
});

test("recovery waits for the end of the lease", async () => {
  const at = new Stage();
  await assertWaits(at, at.leaseUntil - at.now);
});

test("a replica leaves a plan of a newer version to another", () =>
  assertWaits(interrupted({ plan: { schema: 2 } }), 3_000));

test("recovery waits during a halt", async () => {
  const at = interrupted({ known: "intended" });
  halt(at);
  await assertWaits(at, 3_000);
  assert.equal(at.transactions, 0, "only a held request has a card to update");
});

test("recovery waits while the requester can't be looked up", () =>
  assertWaits(interrupted({ deps: refusing("asker", directoryDown) }), 10_000));

test("a replica that loses the takeover to another keeps the job, and sends nothing", async () => {
  const person = async () => {
    takeOver(at);
    at.now = start;
    return asker;
  };
  const at = interrupted({ deps: { people: { person } as unknown as People } });
  assert.deepEqual(await run(at), { kind: "later", at: start + 10_000 });
  assert.equal(at.stored.execution?.runner, "r3");
});

test("a change that was not begun is sent and verified", async () => {
  const at = interrupted({ reads: [live(before)], writes: [written] });
  await run(at);
  await settled();
  assert.deepEqual([at.stored.state, at.sent], ["done", ["PATCH"]]);
});

test("a change that was not begun is not sent if its approvals no longer count", async () => {
  const at = interrupted({ deps: refusing("ben", gone) });
  await run(at);
  assert.equal(at.stored.says, "Nothing was written. Stopped: The approvals no longer count.");
});

test("a request that was being verified is only watched again, as the requester", async () => {
  const goals = [{ kind: "gone", object }] as const;
  const follow = async () => ({ kind: "reached", message: "It is gone." }) as const;
  const at = interrupted({ known: "written", request: { state: "verifying" }, plan: { goals }, cluster: { follow } });
  const deps = { ...at.acting.deps, clusters: { ...at.acting.deps.clusters, get: () => assert.fail("as the bot") } };
  await recover({ ...at.acting, deps }, at.stored.id, () => false);
  await settled();
  assert.deepEqual([at.stored.state, at.stored.says], ["done", "It is gone."]);
});

test("recovery ends the watch of another request only for the undo of that request", async () => {
  const watched = { ...executing(), id: "r-0000002" as RequestId, state: "verifying" } as const;
  const verbs = new Map([["rollback", { name: "rollback", kind: "change", stops: true }]]) as unknown as Deps["verbs"];
  const undo = { undoes: { request: watched.id, why: "Pods restart." } as never };
  for (const [request, state] of [
    [{}, "verifying"],
    [undo, "superseded"],
  ] as const) {
    const at = interrupted({ known: "written", request, others: [watched], deps: { verbs } });
    await run(at);
    await settled();
    assert.equal(at.others[0]?.state, state);
  }
});

test("cached identities are dropped only for a request that may still write", async () => {
  const forgotten: string[] = [];
  for (const state of ["executing", "verifying"] as const) {
    const people = { ...refusing("nobody", gone).people, forget: () => void forgotten.push(state) };
    await run(interrupted({ known: "written", request: { state }, deps: { people } }));
  }
  await settled();
  assert.deepEqual(forgotten, ["executing"]);
});

test("a request whose secret values can't be decrypted is ended without a look at the cluster", async () => {
  const at = interrupted({ known: "intended", request: { isUnreadable: true } });
  await run(at);
  assert.equal(at.stored.state, "unknown");
  assert.match(at.stored.says, /can't be decrypted/);
});

const pullRequest: CommitChange = {
  kind: "commit",
  system: "gitea",
  identity: "https://git.example",
  repository: "shop/deploy",
  branch: "main",
  delivery: "pullRequest",
  base: "a".repeat(40),
  asked: "",
  files: [],
  apps: [],
  objects: [],
  waiting: { commits: [], objects: [] },
  sameAs: [],
};
const verifying = { state: "verifying" } as const;

for (const [what, script, state, says] of [
  ["nothing was sent", {}, "failed", /^Nothing was sent\./],
  ["a call may have been sent", { known: "intended" }, "unknown", /^Outcome unknown\./],
  ["all was written", { known: "written", request: verifying }, "unconfirmed", /^Not confirmed\./],
] as const)
  test(`where clusters know people, a request whose requester is gone ends as ${state} if ${what}`, async () => {
    const config = { clusters: [{ name: "production", impersonation: {} }] } as unknown as Config;
    const at = interrupted({ ...script, deps: { config, ...refusing("asker", gone) } });
    await run(at);
    assert.equal(at.stored.state, state);
    assert.match(at.stored.says, says);
  });

test("a pull request that can't be followed after an interruption fails, since it has changed nothing", async () => {
  const at = interrupted({ changes: [pullRequest], known: "proposed", request: { ...verifying, isUnreadable: true } });
  await run(at);
  assert.equal(at.stored.state, "failed");
  assert.match(at.stored.says, /^The bot merges nothing\./);
});

const ruling = (effect: Rule["effect"]) => ({ policy: () => makePolicy([makeRule("all", {}, effect)]) });
const stricter = ruling({ kind: "approvals", requirement: makeRequirement(votes(2, "leads")) });

async function stillAllowed(script: Script): Promise<string> {
  const at = new Stage(script);
  return codeOf(await checkStillAllowed(at.acting.deps, at.stored));
}

for (const [what, script, code] of [
  ["changes are blocked", { deps: { checkChangesAllowed: () => frozen } }, "frozen"],
  ["a feature refuses its start", { deps: { features: [{ name: "gate", checkStart: async () => frozen }] } }, "frozen"],
  ["its time to start is over", { request: { startBy: start } }, "expired"],
  ["its requester is gone", { deps: refusing("asker", gone) }, "not-a-member"],
  ["the policy denies it", { deps: ruling({ kind: "deny", reason: "Not today." }) }, "denied-by-policy"],
  ["the policy asks for more approvals", { deps: stricter }, "not-eligible"],
  ["an approver can't be looked up", { deps: refusing("ben", directoryDown) }, "identity-unknown"],
  ["an approver is gone", { deps: refusing("ben", gone) }, "not-eligible"],
] as const)
  test(`after an interruption, a change is not sent if ${what}`, async () => {
    assert.equal(await stillAllowed(script), code);
  });

test("after an interruption, break-glass stands for missing approvals only while its user still has the right", async () => {
  const { version, plan } = executing();
  const use = {
    by: toPersonRef(ann),
    at: start,
    reason: "an outage",
    skipped: "all",
    throughFreezes: false,
    voidedAt: null,
  };
  const request = { votes: [], brokenGlass: { ...use, version, digest: plan.digest } };
  const withRightFor = (group: string) => {
    const breakGlass = { groups: [group], match: makeMatch(), exceptRisks: [], assurance: "none" };
    return { policy: () => ({ ...stricter.policy(), breakGlass: breakGlass as unknown as BreakGlass }) };
  };
  assert.equal(await stillAllowed({ request, deps: withRightFor("platform") }), "not refused");
  assert.equal(await stillAllowed({ request, deps: withRightFor("leads") }), "breakglass-forbidden");
});
