// Tests that external systems are polled at their interval, and that a slow one blocks nothing.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate as turn } from "node:timers/promises";
import { systemsProbe } from "../../../src/app/health/systems.ts";
import { refuse } from "../../../src/core/refusal.ts";

test("each is asked once a minute, a fault counts as no answer, and a slow one holds nobody up", async () => {
  let now = 0;
  let asked = 0;
  let github: ReturnType<typeof refuse> | null = null;
  const slow = Promise.withResolvers<null>();
  const asksGitHub = async () => {
    asked += 1;
    return github;
  };
  const clock = { now: () => now, wait: async () => {} };
  const systems = [
    { called: "access target github", examine: asksGitHub },
    { called: "Prometheus", examine: () => (now < 60_000 ? slow.promise : Promise.reject(new Error("x"))) },
  ];
  const look = systemsProbe(() => systems, clock);
  assert.deepEqual([look(), look(), asked], [null, null, 1]);
  now = 70_000;
  assert.deepEqual([look(), asked], [null, 1], "the first round is under way");
  slow.resolve(null);
  await turn();
  github = refuse("target-unreachable", "x", "");
  look();
  await turn();
  assert.match(look() ?? "", /No good answer from: access target github, Prometheus\./);
  now = 100_000;
  look();
  assert.equal(asked, 2);
});
