// Tests when output is shown, and that a refusal records no showing.
import assert from "node:assert/strict";
import { test } from "node:test";
import { refuse } from "../../../src/core/refusal.ts";
import { showOutput } from "../../../src/dispatch/output/access.ts";
import { makePerson } from "../../approvals/make.ts";

const [ana, ben] = [makePerson("U0ANA0001", []), makePerson("U0BEN0001", [])];
const requester = { human: "slack:T1/U0ANA0001", userId: "U0ANA0001" };
const request = { id: "r-4k7m2qx", requester, plan: { title: "Run it" } };
const stream = { text: "ok", bytes: 2, sha256: "" };
const output = { expiresAt: 100, output: { stdout: stream, stderr: stream } };

async function show({ now = 99, saved = output, auditRefusal = null, ...context } = {}) {
  const recorded = [];
  const append = async (event) => ({ ...event, seq: recorded.push(event.code), hash: "" });
  const store = {
    requests: { get: async () => request },
    outputs: { get: async () => saved },
    audit: { list: async () => (saved === null ? [] : [{ code: "output.saved" }]) },
    transact: (work) => work({ audit: { append }, outbox: { put: async () => undefined } }),
  };
  const deps = {
    store,
    clock: { now: () => now },
    checkAuditWritable: () => auditRefusal,
    channels: { audit: "C3" },
    messages: { auditLine: () => null },
    nudge() {},
  };
  return { shown: await showOutput(deps, request.id, { person: ana, channelId: "C1", ...context }), recorded };
}

test("the requester sees the output, and the audit log records that", async () => {
  assert.deepEqual(await show(), { shown: { saved: output, title: "Run it" }, recorded: ["output.shown"] });
});

const auditRefusal = refuse("halted", "The audit log can't be written.", "Tell the bot's admin.");
const refusals = [
  ["another Slack account sees no output", { person: ben }, /^not-yours/],
  ["output is never shared in a channel", { isShared: true }, /^bad-argument: Output is never shared/],
  ["no output is shown while the audit log can't be written", { auditRefusal }, /^halted: The audit log/],
  ["expired output is not shown, even before it is erased", { now: 100 }, /^no-output: .* has expired/],
  ["output that was never saved is not called expired", { saved: null }, /^no-output: \S+ has no output/],
];

for (const [rule, given, expected] of refusals)
  test(rule, async () => {
    const { shown, recorded } = await show(given);
    assert.match(`${shown.code}: ${shown.message}`, expected);
    assert.deepEqual(recorded, []);
  });
