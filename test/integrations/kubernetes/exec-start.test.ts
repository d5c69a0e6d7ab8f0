// Tests the cases in which a command that did not start is known to have run nothing.
import assert from "node:assert/strict";
import { test } from "node:test";
import { refuse } from "../../../src/core/refusal.ts";
import { startExec } from "../../../src/integrations/kubernetes/exec/start.ts";

const kind = { group: "", version: "v1", kind: "Pod", resource: "pods", singular: "pod" };
const pod = { cluster: "dev", namespace: "shop", name: "cart-0", uid: "first", kind };
const notSent = { kind: "no-answer", mayHaveLanded: false, message: "it was not sent" };

/** The API server answers with a 500 that has this message. */
function start(message, blocker = null, other = {}) {
  const answer = { kind: "answer", status: 500, body: { kind: "Status", message }, header: () => null, ...other };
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
  assert.equal((await start("EOF")).kind, "unknown");
});

test("an error from before the runtime's stream means that nothing ran, and each error keeps its cause", async () => {
  for (const [text, from, status, expected] of [
    ["error dialing backend: dial tcp: i/o timeout", "API server", 500, "refused"],
    ["Internal error occurred: error dialing backend: EOF", "API server", 500, "refused"],
    ["no preferred addresses found; known addresses: []", "API server", 500, "refused"],
    ['container not found ("app")', "kubelet", 500, "refused"],
    ["rpc error: code = Unknown desc = container is in CONTAINER_EXITED state", "kubelet", 500, "refused"],
    ["pod does not exist", "kubelet", 404, "refused"],
    ["error sending request: broken pipe", "API server", 500, "unknown"],
    ["rpc error: code = Unavailable desc = closing", "API server", 500, "unknown"],
    ["unexpected EOF", "kubelet", 500, "unknown"],
    ["error dialing backend: second try", "gateway", 502, "unknown"],
  ]) {
    const started = await start(text, null, { status, ...(from !== "API server" && { body: undefined, text }) });
    assert.deepEqual([started.kind, (started.says ?? started.refusal.message).includes(text)], [expected, true], text);
  }
});
