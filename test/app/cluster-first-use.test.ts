// Tests what must finish before a process first uses an accepted cluster.
import assert from "node:assert/strict";
import { test } from "node:test";
import { AcceptedClusters } from "../../src/app/cluster-identities.ts";

test("an accepted cluster is not used until the work before its first use has succeeded", async () => {
  const answered = { cluster: "live", uid: "u1", address: "https://gateway.example" };
  const settings = { get: async () => ({ live: { uid: answered.uid, address: answered.address, other: "" } }) };
  const store = { settings, transact: (work) => work({ settings }) };
  const accepted = new AcceptedClusters({ config: { clusters: [{ name: "live" }] }, store, auditChannel: "C1" });
  await accepted.refresh();
  const failing = () => Promise.reject(new Error("not ready"));
  await assert.rejects(accepted.check(answered, failing), /not ready/);
  await assert.rejects(accepted.check(answered, failing), /not ready/);
  assert.equal(await accepted.check(answered, async () => undefined), null);
});
