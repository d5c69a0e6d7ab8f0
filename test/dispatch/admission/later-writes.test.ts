// Tests the limits of the writes that the admission webhook allows after a plan's own: syncs, canary steps, undos and stops.
import assert from "node:assert/strict";
import { test } from "node:test";
import { commandLabel } from "../../../src/core/kube/command-pods.ts";
import { requestAnnotation } from "../../../src/core/kube/kube.ts";
import { admits, id, refTo, stored, writeTo } from "./make.ts";

const event = { code: "termination.intended" };

async function assertOnly(records, write, wrongs) {
  assert.equal(await admits(records, write), true);
  for (const wrong of wrongs) assert.equal(await admits(records, { ...write, ...wrong }), false, JSON.stringify(wrong));
}

const app = refTo("applications");
const operation = { info: [{ name: requestAnnotation, value: id }] };
const execution = { commit: { syncs: [{ app, operation }] } };
const [idle, syncing] = [stored({}), { ...stored({}), operation }];

test("a stored sync admits no write to the app's status", async () => {
  const write = writeTo(app, { before: idle, after: syncing });
  await assertOnly({ state: "verifying", execution }, write, [{ subresource: "status" }]);
});

test("only an update withdraws a sync", async () => {
  const write = writeTo(app, { claim: `stop-${id}`, before: syncing, after: idle });
  await assertOnly({ state: "cancelled", execution, event }, write, [{ operation: "DELETE" }]);
});

const route = refTo("httproutes");
const weighted = (...weights) =>
  stored({
    rules: [{ backendRefs: ["old", "new"].map((name, at) => ({ name, ...(weights[at] && { weight: weights[at] }) })) }],
  });
const canaryBefore = (next) => ({
  state: "verifying",
  temporary: { object: route, canary: { to: "new" }, ending: null, outcome: null, course: { next } },
});

test("a canary's next step admits no write to the route's status", async () => {
  const write = writeTo(route, { before: weighted(90, 10), after: weighted(75, 25) });
  await assertOnly(canaryBefore([{ old: 75, new: 25 }]), write, [{ subresource: "status" }]);
});

test("a canary without a stored next step writes no weights, not even the default ones", async () => {
  assert.equal(await admits(canaryBefore(null), writeTo(route, { before: weighted(), after: weighted(1, 1) })), false);
});

test("an undo may only set its own field of its own object back to the stored value", async () => {
  const object = refTo("deployments");
  const temporary = { object, isUndoing: true, field: ["spec", "replicas"], before: 2 };
  const write = writeTo(object, {
    claim: `undo-${id}`,
    before: stored({ replicas: 5 }),
    after: stored({ replicas: 2 }),
  });
  await assertOnly({ temporary }, write, [
    { name: "api" },
    { operation: "DELETE" },
    { after: stored({ replicas: 0 }) },
    { after: stored({ replicas: 2, paused: true }) },
  ]);
});

test("a stop may only delete the Job of its own command", async () => {
  const job = { kind: "object", object: { ...refTo("jobs"), uid: "" } };
  const command = {
    kind: "effect",
    effect: "exec",
    input: { mode: "job" },
    objects: [{ object: refTo("deployments") }],
  };
  const records = { state: "cancelled", changes: [job, command], event };
  const jobOf = (request) => stored({}, { labels: { [commandLabel]: request } });
  const write = writeTo(job.object, { claim: `stop-${id}`, operation: "DELETE", before: jobOf(id) });
  await assertOnly(records, write, [
    { operation: "UPDATE", after: stored({ suspend: true }) },
    { name: "backup" },
    { before: jobOf("r-2222222") },
  ]);
  assert.equal(await admits({ ...records, changes: [job] }, write), false);
});
