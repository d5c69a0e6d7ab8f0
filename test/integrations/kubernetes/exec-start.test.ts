// Tests the cases in which a command that did not start is known to have run nothing.
import assert from "node:assert/strict";
import { test } from "node:test";
import { refuse } from "../../../src/core/refusal.ts";
import { startExec } from "../../../src/integrations/kubernetes/exec/start.ts";

const kind = { group: "", version: "v1", kind: "Pod", resource: "pods", singular: "pod" };
const pod = { cluster: "dev", namespace: "shop", name: "cart-0", uid: "first", kind };
const notSent = { kind: "no-answer", mayHaveLanded: false, message: "it was not sent" };

/** The API server answers with a 500 that has this message. */
function start(message, blocker = null) {
  const answer = { kind: "answer", status: 500, body: { kind: "Status", message }, header: () => null };
  const api = { cluster: "dev", upgrade: async ({ mayStillSend }) => ((await mayStillSend()) ? answer : notSent) };
  const call = { pod, container: "app", command: ["true"], hasInput: false, checkBeforeSend: async () => blocker };
  return startExec({ api, random: (length) => new Uint8Array(length) }, call);
}

test("a command that is stopped right before it is sent is refused with that reason", async () => {
  const refusal = refuse("halted", "All changes are halted.", "To see why: `/ops status`");
  assert.deepEqual(await start("", refusal), { kind: "refused", refusal });
});

test("a 500 from a failing admission webhook means that nothing ran, unlike another 500", async () => {
  assert.equal((await start('Internal error occurred: failed calling webhook "exec.example.com"')).kind, "refused");
  assert.equal((await start("error dialing backend: EOF")).kind, "unknown");
});
