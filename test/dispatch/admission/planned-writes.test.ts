// Tests that the admission webhook allows the writes of an approved plan while it runs, and no others.
import assert from "node:assert/strict";
import { test } from "node:test";
import { pathOf } from "../../../src/core/kube/kube.ts";
import { admits, refTo, stored, writeTo } from "./make.ts";

const pod = refTo("pods");
const [before, after] = [stored({ image: "web:1" }), stored({ image: "web:2" })];
const update = writeTo(pod, { before, after });

function planOf(object, operation, { subresource, ...states }) {
  const call = { path: pathOf(object, subresource), body: {} };
  return { changes: [{ kind: "object", object, operation, call, before: null, after: null, ...states }] };
}

const updating = planOf(pod, "update", { before, after });

test("an update that changes no content needs no plan", async () => {
  const bump = { ...update, claim: "", after: stored({ image: "web:1" }, { resourceVersion: "2" }) };
  assert.equal(await admits({}, bump), true);
  for (const wrong of [{ after }, { subresource: "status" }])
    assert.equal(await admits({}, { ...bump, ...wrong }), false, JSON.stringify(wrong));
});

test("a planned write is admitted only while its request runs, with its digest approved in the audit log", async () => {
  assert.equal(await admits(updating, update), true);
  for (const wrong of [
    ...["pending", "approved", "done", "cancelled"].map((state) => ({ state })),
    { event: { code: "request.approved", digest: "another" } },
  ])
    assert.equal(await admits({ ...updating, ...wrong }, update), false, JSON.stringify(wrong));
});

test("a plan admits no other object, not even a new one of the same name, and no other subresource", async () => {
  const recreated = {
    before: stored({ image: "web:1" }, { uid: "u-2" }),
    after: stored({ image: "web:2" }, { uid: "u-2" }),
  };
  for (const wrong of [{ name: "api" }, recreated, { operation: "CREATE", subresource: "eviction", before: null }])
    assert.equal(await admits(updating, { ...update, ...wrong }), false, JSON.stringify(wrong));
});

test("a planned eviction admits the eviction, and no plain deletion", async () => {
  const evicting = planOf(pod, "delete", { subresource: "eviction", before });
  const eviction = { operation: "CREATE", subresource: "eviction", after: { kind: "Eviction" } };
  assert.equal(await admits(evicting, writeTo(pod, eviction)), true);
  assert.equal(await admits(evicting, writeTo(pod, { operation: "DELETE", before })), false);
});

test("a planned deletion admits the deletion whatever the object holds by then, and no update", async () => {
  const deleting = planOf(pod, "delete", { before });
  assert.equal(await admits(deleting, writeTo(pod, { operation: "DELETE", before: after })), true);
  assert.equal(await admits(deleting, update), false);
});

test("a new Job is compared with the labels that it will have: its own, or else those of its pods", async () => {
  const job = refTo("jobs");
  const labelled = (labels) => stored({ template: { metadata: { labels: { app: "web" } } } }, labels && { labels });
  for (const [planned, sent, expected] of [
    [{ app: "web" }, undefined, true],
    [{ team: "shop" }, { team: "shop" }, true],
    [{ app: "web" }, { team: "shop" }, false],
  ]) {
    const write = writeTo(job, { operation: "CREATE", after: labelled(sent) });
    assert.equal(
      await admits(planOf(job, "create", { after: labelled(planned) }), write),
      expected,
      JSON.stringify(sent),
    );
  }
});

test("a Helm release admits writes to its own objects and records, in its own cluster", async () => {
  const release = { kind: "release", cluster: "production", namespace: "shop", name: "web" };
  const changes = [{ ...release, objects: [{ object: pod }], hooks: [], unchanged: [] }];
  const record = writeTo(refTo("secrets", "sh.helm.release.v1.web.v4"), { operation: "CREATE", after });
  for (const [write, expected] of [
    [update, true],
    [record, true],
    [{ ...update, name: "api" }, false],
    [{ ...update, subresource: "ephemeralcontainers" }, false],
    [{ ...record, cluster: "staging" }, false],
    [{ ...record, namespace: "data" }, false],
    [{ ...record, name: "sh.helm.release.v1.api.v4" }, false],
  ])
    assert.equal(await admits({ changes }, write), expected, JSON.stringify(write));
});
