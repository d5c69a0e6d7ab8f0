// Tests health polling when a probe throws or hangs, and when a notification cannot be sent at once.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { HealthEvent } from "../../../src/app/health/transitions.ts";
import { type Probe, watchHealth } from "../../../src/app/health/watch.ts";
import { healthMessage } from "../../../src/app/notify-admins.ts";
import { silent } from "../../store/samples.ts";
import { eventually, HandClock } from "../../support/hand-clock.ts";

const probe = (look: Probe["check"], name = "production"): Probe => ({
  kind: "cluster",
  name,
  title: `Cluster ${name}`,
  check: look,
});

/** Looks until so much time has passed. */
async function passes(clock: HandClock, watch: { checkNow(): Promise<void> }, ms: number): Promise<void> {
  for (let passed = 0; passed < ms; passed += 5_000) {
    clock.advance(5_000);
    await watch.checkNow();
  }
}

test("a probe that throws, or that never answers, is a part that is away", async (t) => {
  const clock = new HandClock();
  const probes = [
    probe(() => {
      throw new Error("no");
    }, "one"),
    probe(() => new Promise(() => undefined), "two"),
    probe(() => null, "three"),
  ];
  const watch = watchHealth({ probes, clock, log: silent, notify: async () => undefined });
  t.after(() => watch.stop());
  await eventually(() => clock.waits.includes(4_000));
  clock.advance(4_000);
  await eventually(() => watch.parts().length === 3);
  assert.deepEqual(
    watch.parts().map(({ name, problem }) => [name, problem === null]),
    [
      ["one", false],
      ["two", false],
      ["three", true],
    ],
  );
});

test("a look that is asked for after a change sees it, also while a round is under way", async (t) => {
  const clock = new HandClock();
  const first = Promise.withResolvers<null>();
  const looks: (() => Promise<string | null> | string | null)[] = [() => first.promise, () => "halted"];
  const watch = watchHealth({
    probes: [probe(() => looks.shift()?.() ?? null)],
    clock,
    log: silent,
    notify: async () => undefined,
  });
  t.after(() => watch.stop());
  const looked = watch.checkAgain();
  first.resolve(null);
  await looked;
  assert.deepEqual(
    watch.parts().map(({ problem }) => problem),
    ["halted"],
  );
});

test("all that is new at once is one message; what could not be told is told with what comes next", async (t) => {
  const clock = new HandClock();
  let says: string | null = "gone";
  let isBroken = true;
  const heard: (readonly HealthEvent[])[] = [];
  const watch = watchHealth({
    probes: [probe(() => says, "one"), probe(() => says, "two")],
    clock,
    log: silent,
    notify: async (news) => {
      if (isBroken) throw new Error("nobody listens");
      heard.push(news);
    },
  });
  t.after(() => watch.stop());
  await passes(clock, watch, 60_000);
  assert.deepEqual(heard, []);
  isBroken = false;
  await passes(clock, watch, 60_000);
  assert.equal(heard.length, 1);
  assert.equal(healthMessage(heard[0] ?? []).summary, "Not working: Cluster one, Cluster two.");
  says = null;
  await passes(clock, watch, 120_000);
  assert.equal(heard.length, 2);
  assert.equal(healthMessage(heard[1] ?? []).summary, "Working again: Cluster one, Cluster two.");
});
