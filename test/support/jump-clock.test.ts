// Tests that the default clock fires no timer because the process was busy or stalled.
import assert from "node:assert/strict";
import { stat } from "node:fs/promises";
import { type TestContext, test } from "node:test";
import { JumpClock } from "./jump-clock.ts";
import { withFastTime } from "./scenario-steps.ts";
import { untilQuiet } from "./work-in-flight.ts";

/** To a clock, a stall is real time that has passed between two statements. */
function stall(t: TestContext, ms: number): void {
  const { now } = Date;
  t.mock.method(Date, "now", () => now() + ms);
}

function stopSignal(t: TestContext): AbortSignal {
  const stop = new AbortController();
  t.after(() => stop.abort());
  return stop.signal;
}

for (const [time, first] of [
  ["idle", "work"],
  ["real", "time-out"],
] as const)
  test(`on ${time} time, the ${first} comes first after a stall`, async (t) => {
    const late = new JumpClock(time).wait(200, stopSignal(t)).then(() => "time-out");
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 220);
    const work = async () => {
      for (let call = 0; call < 20; call += 1) await stat(".");
      return "work";
    };
    assert.equal(await Promise.race([late, work()]), first);
    await late;
  });

test("while time is slow, a stall ends no time-out, and shorter waits still end", async (t) => {
  const clock = new JumpClock("idle");
  const order: string[] = [];
  const late = clock.wait(5_000, stopSignal(t)).then(() => order.push("time-out"));
  await clock.slowDuring(async () => {
    stall(t, 60_000);
    await clock.wait(200);
    order.push("work");
  });
  await late;
  assert.deepEqual(order, ["work", "time-out"]);
});

test("the time is a whole number, also when it stops at a wait with a fraction", (t) => {
  const clock = new JumpClock("idle");
  void clock.wait(250.5, stopSignal(t));
  stall(t, 60_000);
  assert.equal(clock.now() % 1, 0);
});

test("a lease that is renewed in time outlasts a stall, and the clock catches up", async (t) => {
  const [clock, signal] = [new JumpClock(), stopSignal(t)];
  const over = clock.wait(60_000, signal);
  let renewal = clock.wait(200, signal);
  let until = clock.now() + 12_000;
  stall(t, 60_000);
  for (let renewals = 0; renewals < 6; renewals += 1) {
    await renewal;
    assert.ok(clock.now() < until);
    until = clock.now() + 12_000;
    renewal = clock.wait(4_000, signal);
  }
  await over;
  await clock.wait(200);
  assert.ok(Date.now() <= clock.now());
});

test("fast time adds nothing to the delay of a timer after a stall", async (t) => {
  const [clock, signal] = [new JumpClock(), stopSignal(t)];
  const jump = t.mock.method(clock, "jump");
  const due = clock.wait(1_000, signal);
  stall(t, 60_000);

  await withFastTime(clock, due);
  assert.equal(jump.mock.callCount(), 0);
});

test("a timer fires in the end in a process that is never idle", async () => {
  let hasFired = false;
  void new JumpClock().wait(200).then(() => {
    hasFired = true;
  });
  while (!hasFired) await stat(".");
});

test("a jump ends the waits that fall due and no others, and may go back", async (t) => {
  const [clock, signal] = [new JumpClock(), stopSignal(t)];
  const ended: number[] = [];
  for (const ms of [100, 3_600_000, 7_200_000]) void clock.wait(ms, signal).then(() => ended.push(ms));
  const before = clock.now();
  clock.jump(3_600_000);
  assert.ok(clock.now() >= before + 3_600_000);
  await untilQuiet(1_000);
  assert.deepEqual(ended, [100, 3_600_000]);
  clock.jump(-7_200_000);
  assert.ok(clock.now() < before);
});
