// Tests that each announced outage gets one end, over restarts and replicas, and that none is announced after its end.
import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { makeWriteNotifier } from "../../../src/app/base.ts";
import { makeClosing } from "../../../src/app/closing.ts";
import { type ComponentState, updateHealth } from "../../../src/app/health/transitions.ts";
import { adminNotifier, withdrawLateNotice } from "../../../src/app/notify-admins.ts";
import type { Config } from "../../../src/core/config/config.ts";
import { type Store, StoreUnavailable } from "../../../src/core/ports/store.ts";
import { minuteMs } from "../../../src/core/time/duration.ts";
import type { SlackSession } from "../../../src/integrations/slack/connect.ts";
import { manualClock, temporaryDirectory, temporaryStore } from "../../store/samples.ts";

/** Whether each cluster works. */
type Findings = Readonly<Record<string, boolean>>;

async function installation(t: TestContext, kind: "alone" | "replicas") {
  const clock = manualClock();
  const real = await temporaryStore(t, { clock });
  const config = { dataDirectory: temporaryDirectory(t) } as Config;
  const state = { isStoreDown: false, isSlackDown: false };
  const posted: string[] = [];
  const closing = makeClosing(console);
  const store: Store = {
    ...real,
    exclusive: kind === "alone",
    transact: (work) => (state.isStoreDown ? Promise.reject(new StoreUnavailable("full")) : real.transact(work)),
  };
  const call = async (_method: string, { text }: { readonly text: string }) => posted.push(text);
  const reached = { settings: { command: "/ops" }, clients: { lookup: { call } } } as unknown as SlackSession;

  function start(runner: string) {
    const base = { config, clock, runner, notifier: makeWriteNotifier(), closing };
    const notify = adminNotifier(base, { store, workspace: { reached, adminChannel: "C0OPS" } });
    let known: ReadonlyMap<string, ComponentState> = new Map();

    async function send(): Promise<void> {
      for (const row of await real.outbox.due(Number.MAX_SAFE_INTEGER, 10)) {
        const isLate = await withdrawLateNotice(base, store, row);
        if (!isLate && state.isSlackDown) return;
        if (!isLate) posted.push(row.message.summary);
        await real.outbox.markDropped(row.id, "handled");
      }
    }

    return (findings: Findings) => async (): Promise<void> => {
      const results = Object.entries(findings).map(([name, works]) => {
        return { kind: "cluster", name, title: name, problem: works ? null : "gone", stops: !works } as const;
      });
      known = updateHealth(known, results, clock.now()).known;
      await notify(() => [...known.values()]);
      if (!state.isStoreDown) await send();
    };
  }

  async function pass(minutes: number, ...rounds: readonly (() => Promise<void>)[]): Promise<void> {
    for (const until = clock.now() + minutes * minuteMs; clock.now() < until; clock.set(clock.now() + 10_000))
      for (const round of rounds) await round();
  }

  return { start, pass, state, posted, closing, directory: config.dataDirectory };
}

const [down, up] = [{ a: false }, { a: true }];
const once = ["Not working: a.", "Working again: a."];

test("an outage over several restarts is announced once, and ended once", async (t) => {
  const { start, pass, posted } = await installation(t, "alone");
  for (const runner of ["one", "two", "three"]) await pass(1, start(runner)(down));
  for (const runner of ["four", "five"]) await pass(1, start(runner)(up));
  assert.deepEqual(posted, once);
});

test("what is new at once is one message, and a later outage is announced again", async (t) => {
  const { start, pass, posted } = await installation(t, "alone");
  const finds = start("one");
  await pass(1, finds({ a: false, b: false }));
  await pass(1, finds({ a: true, b: true }));
  await pass(1, finds({ a: false, b: true }));
  assert.deepEqual(posted, ["Not working: a, b.", "Working again: a, b.", "Not working: a."]);
});

test("replicas announce it once, and end it when the last of them finds it working", async (t) => {
  const { start, pass, posted } = await installation(t, "replicas");
  const [one, two] = [start("one"), start("two")];
  await pass(1, one(down), two(down));
  await pass(5, one(up), two(down));
  assert.deepEqual(posted, ["Not working: a."]);

  await pass(1, one(up), two(up));
  assert.deepEqual(posted, once);
});

test("the outage of a replica that is gone is ended by another", async (t) => {
  const { start, pass, posted } = await installation(t, "replicas");
  await pass(1, start("one")(down));
  await pass(3, start("two")(up));
  assert.deepEqual(posted, once);
});

test("a notice that Slack did not take before the end is not posted, and what lasts is announced again", async (t) => {
  const { start, pass, state, posted } = await installation(t, "alone");
  const finds = start("one");
  state.isSlackDown = true;
  await pass(1, finds({ a: false, b: false }));
  state.isSlackDown = false;
  await pass(1, finds({ a: true, b: false }));
  assert.deepEqual(posted, ["Not working: b.", "Working again: a."]);
});

test("what was posted past a store that is down gets its end after a restart", async (t) => {
  const { start, pass, state, posted } = await installation(t, "alone");
  state.isStoreDown = true;
  for (const runner of ["one", "two"]) await pass(1, start(runner)(down));
  state.isStoreDown = false;
  for (const runner of ["three", "four"]) await pass(1, start(runner)(up));
  assert.deepEqual(posted, once);
});

test("an outage that a full disk could not keep is kept at the stop, and gets its end", async (t) => {
  const { start, pass, state, posted, closing, directory } = await installation(t, "alone");
  state.isStoreDown = true;
  await pass(1, start("one")(down));
  rmSync(join(directory, "announced-outages.json"));
  await closing.close();

  state.isStoreDown = false;
  await pass(1, start("two")(up));
  assert.deepEqual(posted, once);
});

test("the outage of a cluster ends with its removal from the configuration", async (t) => {
  const { start, pass, posted } = await installation(t, "alone");
  await pass(1, start("one")(down));
  await pass(1, start("two")({}));
  assert.deepEqual(posted, ["Not working: a.", "Removed from the configuration: a."]);
});
