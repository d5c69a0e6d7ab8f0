// Tests the reasons to end a shell that each round looks for.
import assert from "node:assert/strict";
import { test } from "node:test";
import { refuse } from "../../../src/core/refusal.ts";
import { hourMs } from "../../../src/core/time/duration.ts";
import { maxWrongTries } from "../../../src/features/shells/code.ts";
import { watchSession } from "../../../src/features/shells/watch.ts";
import { ShellStage } from "./stage.ts";

/** It has passed one round. */
async function watched() {
  const at = new ShellStage();
  void watchSession(at.session);
  await at.nextRound();
  assert.equal(at.session.isOver(), false);
  return at;
}

const wrongClock = () => refuse("clock-jumped", "The clock is wrong.", "Tell the bot's admin.");
const waitsWith = (code) => (at) => at.change("shell", { state: "waiting", code });

const reasons = [
  ["its grant expires", (at) => at.clock.advance(hourMs), /access \S+ has expired/],
  ["its grant is revoked", (at) => at.change("grant", { state: "ending", revision: 2 }), /access \S+ has ended/],
  ["its grant is gone", (at) => at.change("grant", null), /access \S+ has ended/],
  ["changes are halted", (at) => at.halt(), /halted since/],
  ["all changes are refused", (at) => Object.assign(at.deps, { checkChangesAllowed: wrongClock }), /clock is wrong/],
  ["its holder signs out", (at) => Object.assign(at.session.service, { accountOf: () => null }), /no longer linked/],
  ["a rule closes its namespace", (at) => at.deny({ verbs: ["exec"], namespaces: ["shop"] }), /rule closed closes/],
  ["another replica ends it", (at) => at.change("shell", { state: "ended" }), /could not keep the shell/],
  ["its lease passes", (at) => at.change("shell", { leaseUntil: at.clock.now() }), /could not keep the shell/],
  ["its code expires", waitsWith({ until: 0, wrongTries: 0 }), /code has expired/],
  ["too many codes were wrong", waitsWith({ until: Infinity, wrongTries: maxWrongTries }), /Too many wrong codes/],
];

for (const [what, happen, expected] of reasons)
  test(`a shell ends in the round after ${what}`, async () => {
    const at = await watched();
    happen(at);
    await at.nextRound();
    assert.match(at.said[0].text, expected);
  });

test("a shell takes note of its grant's extension", async () => {
  const at = await watched();
  const endsAt = at.grant.endsAt + hourMs;
  at.change("grant", { revision: 2, endsAt });
  at.audit.push({ code: "grant.extended", outcome: "ok", details: { until: endsAt } });

  await at.nextRound();
  assert.equal(at.session.stored.grant.endsAt, endsAt);
});

test("a shell outlasts its terminal's token", async () => {
  const at = await watched();
  at.session.bearer.expiresAt = at.clock.now();
  await at.nextRound();
  assert.equal(at.session.isOver(), false);
});

test("a store that hangs is asked only once, and the shell ends within ten seconds", async (t) => {
  const at = await watched();
  const read = t.mock.method(at.deps.store.settings, "get", () => Promise.withResolvers().promise);

  for (let second = 1; second < 10; second += 1) await at.nextRound();
  assert.equal(read.mock.callCount(), 1);
  assert.match(at.said[0].text, /database does not answer/);
});
