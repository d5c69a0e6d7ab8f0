// Tests that the admission webhook opens a container only for a command that was approved to run in it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { isStreamAdmitted } from "../../../src/dispatch/admission/streams.ts";
import { auditTx, id } from "./make.ts";

const place = { cluster: "production", namespace: "shop" };
const command = { container: "app", command: ["ps"] };

function admitsExec(mode) {
  const object = { ...place, kind: { group: "", kind: "Pod" }, name: "web-1" };
  const changes = [{ kind: "effect", effect: "exec", input: { mode, ...command }, objects: [{ object }] }];
  const execution = { leaseUntil: 1, steps: [{ index: 0, state: "intended" }] };
  const store = {
    requests: { get: async () => ({ id, state: "executing", execution, plan: { digest: "d", changes } }) },
    audit: { list: async () => [{ outcome: "ok", digest: "d" }] },
    transact: (work) => work({ ...auditTx([]), seen: { mark: async () => true } }),
  };
  const deps = { store, config: {}, channels: {}, clock: { now: () => 0 }, checkChangesAllowed: () => null };
  const caller = { claim: id, user: "ana", groups: ["countersign:approved:exec"] };
  const stream = { ...place, ...command, pod: "web-1", subresource: "exec", stdin: false, tty: false };
  return isStreamAdmitted(deps, { ...caller, ...stream });
}

test("a command that was approved for an ephemeral container is not admitted in its target", async () => {
  assert.deepEqual([await admitsExec("exec"), await admitsExec("ephemeral")], [true, false]);
});
