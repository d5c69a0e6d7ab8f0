// Tests that a grant counts as removed only when that is read back, and that nothing of others is removed with it.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Grant } from "../../../src/core/records/access.ts";
import { objectChanges } from "../../../src/core/records/plan.ts";
import { type Refusal, refuse } from "../../../src/core/refusal.ts";
import { removeGrant } from "../../../src/features/access/remove.ts";
import { executing } from "../../approvals/fixtures.ts";
import { makePlan } from "../../approvals/make.ts";
import { refused, unanswered, unreachable } from "../../dispatch/execute/samples.ts";
import { nextId, sharedStore } from "../../dispatch/on-store.ts";
import { jobDeps, noClusters, type Read, scriptedObject } from "../../dispatch/scripted-object.ts";
import { sampleGrant } from "../../store/samples.ts";
import { FakeAccessTarget } from "../../support/fake-access-target.ts";

const store = await sharedStore();

const id = nextId();
const name = `countersign-grant-${id}`;
const objects = objectChanges(makePlan("one").changes).map(({ object }) => ({ ...object, name }));
const probe = { cluster: "production", subject: { user: "bo" }, access: { verb: "get", resource: "pods" } } as never;
const binding = { metadata: { uid: "u1" } };

type Answer = { readonly allowed: boolean; readonly reason: string } | Refusal;

async function remove(reads: readonly Read[], { answer = { allowed: false, reason: "" } as Answer, deps = {} } = {}) {
  const { clusters, writes } = scriptedObject({ reads, more: { mayDo: async () => answer } });
  const { kind, message } = await removeGrant(
    jobDeps(store, { clusters, ...deps }),
    sampleGrant({ id, objects, probe }),
  );
  return `${writes.length} deleted, ${kind}: ${message}`;
}

const gone = "gone: Checked: the cluster no longer allows it.";

test("an object is the grant's by its uid or by its label, and any other of that name is left alone", async () => {
  assert.equal(await remove([binding, null]), `1 deleted, ${gone}`);
  assert.equal(
    await remove([{ metadata: { uid: "u2", labels: { "countersign.dev/grant": id } } }, null]),
    `1 deleted, ${gone}`,
  );
  assert.equal(await remove([{ metadata: { uid: "u2" } }]), `0 deleted, ${gone}`);
});

test("an object that is still there after its deletion is not gone", async () => {
  assert.match(await remove([binding]), /^1 deleted, not-yet: \S+ is still there$/);
});

test("an object that can't be read, before or after its deletion, is not gone, and the reason is told", async () => {
  assert.equal(await remove([unreachable]), `0 deleted, not-yet: ${unreachable.message}`);
  assert.equal(await remove([binding, unreachable]), `1 deleted, not-yet: ${unreachable.message}`);
  assert.match(await remove([binding], { deps: { clusters: noClusters } }), /not-yet: .* no longer configured$/);
});

test("nothing is deleted while the audit log can't be written", async () => {
  const deps = { checkAuditWritable: () => refuse("busy", "The disk is full.", "") };
  assert.equal(await remove([binding, null], { deps }), "0 deleted, not-yet: The disk is full.");
});

const allowedBy = (by: string) => ({ answer: { allowed: true, reason: `RBAC: allowed by RoleBinding "${by}/shop"` } });

test("access is not gone while the cluster still allows it by the deleted binding, or does not say", async () => {
  assert.equal(await remove([null], allowedBy(name)), "0 deleted, not-yet: the cluster still allows Bo to get pods");
  assert.equal(await remove([null], { answer: unreachable }), `0 deleted, not-yet: ${unreachable.message}`);
});

test("access that the holder also has in another way is named", async () => {
  assert.match(await remove([null], allowedBy("countersign-grant-r-4k7m2qx")), /gone: .*`\/ops revoke r-4k7m2qx`$/);
  assert.match(await remove([null], allowedBy("readers")), /gone: .*through other rights: .*readers/);
});

/** A membership that is ending. `other`: how a second grant of it stands. */
async function member(other?: Grant["state"]) {
  const [own, second] = [nextId(), nextId()];
  const membership = { target: "github", role: `team-${own}`, member: { id: "gh-bo", name: "bo" } };
  const target = new FakeAccessTarget();
  target.members.add(`${membership.role} gh-bo`);
  if (other !== undefined)
    await store.transact(async (tx) => {
      await tx.requests.insert({ ...executing(), id: second });
      await tx.grants.insert(sampleGrant({ id: second, state: other, membership }));
    });
  async function end(): Promise<string> {
    const deps = jobDeps(store, { accessTargets: { get: () => target } });
    const { kind, message } = await removeGrant(deps, sampleGrant({ id: own, state: "ending", membership }));
    return `${target.calls.length} removed, ${kind}: ${message}`;
  }
  return { own, target, end };
}

test("a membership is removed once, and read back", async () => {
  const { end } = await member();
  assert.match(await end(), /^1 removed, gone: Read back: no member/);
  assert.match(await end(), /^1 removed, gone: Read back: no member/);
});

test("a membership is not removed while another grant of it is being made", async () => {
  const { end } = await member("planned");
  assert.equal(await end(), "0 removed, not-yet: another grant of the same membership is being made");
});

test("a membership stays for another grant that is active", async () => {
  assert.match(await (await member("active")).end(), /^0 removed, gone: bo stays a member/);
});

test("a membership with another source ends the grant only if the removal was done", async () => {
  const { target, end } = await member();
  target.otherwise = "through a parent team";
  target.next.push("refused");
  assert.equal(await end(), "1 removed, not-yet: GitHub says no.");
  assert.match(await end(), /^2 removed, gone: Removed\. bo is still a member .* through a parent team$/);
});

test("a membership that can't be read, before or after its removal, is not gone", async () => {
  const { target, end } = await member();
  target.isAway = true;
  assert.equal(await end(), "0 removed, not-yet: GitHub did not answer.");
  target.meanwhile = async () => {
    target.isAway = target.calls.length > 0;
  };
  assert.equal(await end(), "1 removed, not-yet: GitHub did not answer.");
});

test("a membership in a system that is no longer configured is not gone", async () => {
  const membership = { target: "github", role: "team", member: { id: "gh-bo", name: "bo" } };
  const removal = await removeGrant(
    jobDeps(store, { accessTargets: { get: () => null } }),
    sampleGrant({ membership }),
  );
  assert.deepEqual(removal, { kind: "not-yet", message: "The system “github” is not configured." });
});

const failedWrites = async (request: Grant["id"]) =>
  (await store.audit.list({ request, code: "write.failed", limit: 10 })).map(({ outcome }) => outcome);

test("the audit log tells a removal that was refused from one without an answer", async () => {
  for (const [outcome, answer, recorded] of [
    [refused, "refused", "refused"],
    [unanswered, "lost-before", "failed"],
  ] as const) {
    const grant = sampleGrant({ id: nextId(), objects, probe });
    const { clusters } = scriptedObject({ reads: [binding], outcomes: [outcome] });
    await removeGrant(jobDeps(store, { clusters }), grant);
    assert.deepEqual(await failedWrites(grant.id), [recorded]);
    const { own, target, end } = await member();
    target.next.push(answer);
    await end();
    assert.deepEqual(await failedWrites(own), [recorded]);
  }
});

test("the end of a recorded grant says when its shells are cut", async () => {
  const { kind, message } = await removeGrant(jobDeps(store), sampleGrant({ credential: "recorded" }));
  assert.match(`${kind}: ${message}`, /^gone: .*cut within ten seconds/);
});
