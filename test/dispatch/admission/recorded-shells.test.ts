// Tests that the webhook admits a recorded shell's stream only while the store and the audit log agree on it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { shellRules } from "../../../src/core/records/recorded-access.ts";
import { findRecordedGrant } from "../../../src/dispatch/admission/recorded-grants.ts";
import { isStreamAdmitted } from "../../../src/dispatch/admission/streams.ts";
import { ShellStage } from "../../features/shells/stage.ts";
import { sampleShell } from "../../store/shell-samples.ts";

const { id, target, clusterUser, holder } = sampleShell();
const groups = ["countersign:approved:recorded:console"];
const stream = { ...target, claim: id, user: clusterUser, groups, subresource: "exec", stdin: true, tty: true };

function opened(event = {}) {
  const at = new ShellStage();
  at.audit.push({ code: "shell.opened", outcome: "ok", details: { shell: id }, ...event });
  return at;
}

const admits = ({ deps }, more = {}) => isStreamAdmitted(deps, { ...stream, ...more });
const holds = async ({ deps }, more = {}) =>
  (await findRecordedGrant(deps, { ...target, userId: holder.userId, ...more })) !== null;

test("only the shell's own stream is admitted, and only once", async () => {
  const at = opened();
  for (const other of [{ groups: [] }, { subresource: "attach" }, { tty: false }, { stdin: false }, { pod: "cart-1" }])
    assert.equal(await admits(at, other), false, JSON.stringify(other));

  assert.equal(await admits(at), true);
  assert.equal(await admits(at), false);
});

test("a stream is refused unless the audit log says that this shell has opened", async () => {
  assert.equal(await admits(opened({ outcome: "failed" })), false);
  assert.equal(await admits(opened({ details: { shell: "sh-0000002" } })), false);
});

test("a stream is refused for a stored user name that was not approved", async () => {
  const at = opened();
  at.change("shell", { clusterUser: "other" });
  assert.equal(await admits(at, { user: "other" }), false);
});

const ends = [
  ["shell", null],
  ["shell", { state: "ended" }],
  ["shell", { leaseUntil: 0 }],
  ["shell", { openedAt: 0 }],
  ["grant", { state: "ending" }],
];

test("a stream whose shell or grant is over is refused without a transaction", async () => {
  for (const [record, fields] of ends) {
    const at = opened();
    at.change(record, fields);
    at.beforeTransaction = () => assert.fail("a transaction has begun");
    assert.equal(await admits(at), false, JSON.stringify(fields));
  }
});

test("a stream is refused if its shell or its grant ends during the review", async () => {
  for (const [record, fields] of ends) {
    const at = opened();
    at.beforeTransaction = () => at.change(record, fields);
    assert.equal(await admits(at), false, JSON.stringify(fields));
    assert.deepEqual(at.events("stream.admitted"), []);
  }
});

test("a grant holds only for the holder, the place and the pods that were approved", async () => {
  const at = opened();
  at.request.plan.access.rules = [{ ...shellRules[0], resourceNames: ["cart-0"] }];
  assert.equal(await holds(at), true);

  for (const other of [{ userId: "U2" }, { cluster: "staging" }, { namespace: "data" }, { pod: "cart-1" }])
    assert.equal(await holds(at, other), false, JSON.stringify(other));
});

test("a grant does not hold after its stored end, even if the audit log has a later one", async () => {
  const at = opened();
  at.change("grant", { endsAt: at.clock.now() });
  assert.equal(await holds(at), false);
});

test("a grant does not hold after its end in the audit log", async () => {
  assert.equal(await holds(opened({ code: "grant.ending" })), false);
});

test("a grant does not hold without an approved plan for recorded access", async () => {
  for (const other of [{ digest: "another" }, { changes: [] }, { access: undefined }]) {
    const at = opened();
    Object.assign(at.request.plan, other);
    assert.equal(await holds(at), false, Object.keys(other)[0]);
  }
});

test("a grant does not hold in another cluster that has taken over the name", async () => {
  const at = opened();
  at.settings.set("cluster-identities", { prod: { uid: "uid-of-prod" } });
  assert.equal(await holds(at), true);

  at.settings.set("cluster-identities", { prod: { uid: "another" } });
  assert.equal(await holds(at), false);
});
