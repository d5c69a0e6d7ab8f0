// Tests health polling when a probe throws or hangs, and when a notification cannot be sent at once.
import assert from "node:assert/strict";
import { test } from "node:test";
import { type Probe, watchHealth } from "../../../src/app/health/watch.ts";
import { silent } from "../../store/samples.ts";
import { eventually, HandClock } from "../../support/hand-clock.ts";

const probe = (look: Probe["check"], name = "production"): Probe => ({
  kind: "cluster",
  name,
  title: `Cluster ${name}`,
  check: look,
});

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

test("a check without an answer says neither that the token is refused nor that somebody has halted", async (t) => {
  const clock = new HandClock();
  let check: Probe["check"] = () => null;
  const probes = (["token", "halt"] as const).map(
    (kind): Probe => ({ kind, name: "", title: kind, check: () => check() }),
  );
  const watch = watchHealth({ probes, clock, log: silent, notify: async () => undefined });
  t.after(() => watch.stop());
  const problems = () => watch.parts().map(({ problem }) => problem);
  await watch.checkNow();

  check = () => new Promise(() => undefined);
  const round = watch.checkNow();
  clock.advance(4_000);
  await round;
  assert.deepEqual(problems(), [null, null]);

  check = () => "so it is";
  await watch.checkAgain();
  check = () => Promise.reject(new Error("no"));
  await watch.checkAgain();
  assert.deepEqual(problems(), ["so it is", "so it is"]);
});

test("a notification that hangs holds up no check, and one that failed is tried again", async (t) => {
  const clock = new HandClock();
  const first = Promise.withResolvers<void>();
  let calls = 0;
  const notify = (): Promise<void> => {
    calls += 1;
    return calls === 1 ? first.promise : Promise.resolve();
  };
  const watch = watchHealth({ probes: [probe(() => "gone")], clock, log: silent, notify });
  t.after(() => watch.stop());
  await watch.checkAgain();
  assert.equal(calls, 1);

  first.reject(new Error("nobody listens"));
  await watch.checkAgain();
  await watch.checkAgain();
  assert.ok(calls > 1);
});
