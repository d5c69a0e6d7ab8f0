// Tests when the notice about a slow source is sent, on a manual clock.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate as turn } from "node:timers/promises";
import { trackWait } from "../../../src/core/async/waiting.ts";
import { withSlowSourceNotice } from "../../../src/integrations/slack/receive/still-waiting.ts";
import { HandClock } from "../../support/hand-clock.ts";

/** Each source answers after its ms. Slack never confirms the line. */
function waitOn(sources: Readonly<Record<string, number>>) {
  const clock = new HandClock();
  const said: string[] = [];
  const answer = withSlowSourceNotice(
    clock,
    ({ summary }) => new Promise(() => said.push(summary)),
    async () => {
      await Promise.all(Object.entries(sources).map(([name, ms]) => trackWait(name, clock.wait(ms))));
      return "the answer";
    },
  );
  const pass = async (...steps: readonly number[]) => {
    for (const ms of steps) {
      clock.advance(ms);
      await turn();
    }
  };
  return { clock, said, answer, pass };
}

test("slow sources are named once within a second, and the answer follows after five", async () => {
  const { said, answer, pass } = waitOn({ Loki: 100, Prometheus: 5_000, Jaeger: 2_000 });
  await pass(100, 600);
  assert.deepEqual(said, ["Still waiting for an answer from Prometheus and Jaeger."]);
  await pass(4_300, 300);
  assert.deepEqual([await answer, said.length], ["the answer", 1]);
});

test("of a quick source nothing is said, and no timer stays", async () => {
  const { clock, said, answer, pass } = waitOn({ Loki: 600 });
  await pass(600);
  assert.deepEqual([await answer, said, clock.waits], ["the answer", [], []]);
});
