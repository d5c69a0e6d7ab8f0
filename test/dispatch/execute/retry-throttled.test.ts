// Tests for how long a write that is turned away is tried again under its lease.
import assert from "node:assert/strict";
import { test } from "node:test";
import { minute, start } from "../../approvals/make.ts";
import { before, eviction, live, update } from "./samples.ts";
import { type Script, Stage, summaryOf, takeOver } from "./stage.ts";

const budget = { kind: "turned-away", afterMs: 30_000, says: "The budget needs 2 healthy pods." } as const;
/** Such a request can't be held, since it could not resume. */
const expired = { request: { startBy: start } };

function turnedAway(write: (at: Stage) => unknown, script: Script): Stage {
  const cluster = { readToWrite: async () => live(before), write: async () => write(at) };
  const at = new Stage({ changes: [update], cluster, ...script });
  return at;
}

for (const [what, answer, script, waitedMs] of [
  ["a disruption budget blocks is tried for ten minutes", budget, { changes: [eviction] }, 10 * minute],
  [
    "does not reach the bot's webhook after its approval's end is tried for a minute",
    { kind: "turned-away", afterMs: 3_000, byOwnWebhook: true },
    expired,
    minute,
  ],
  ["is to wait for over a minute after its approval's end fails", { kind: "turned-away", afterMs: 61_000 }, expired, 0],
] as const)
  test(`a call that ${what}`, async () => {
    const at = turnedAway(() => answer, script);
    assert.match(summaryOf(await at.apply()), /^failed: /);
    assert.equal(at.now - start, waitedMs);
  });

test("a runner that was replaced does not wait for a disruption budget", async () => {
  const at = turnedAway((now) => takeOver(now) ?? budget, { changes: [eviction] });
  assert.match(summaryOf(await at.apply()), /^lost: Another replica/);
  assert.equal(at.now, start);
});
