// Tests that jobs run once and on time, as the store says, however unreliable the queue is.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import type { Jobs } from "../../src/core/ports/jobs.ts";
import { systemClock } from "../../src/core/time/system-clock.ts";
import type { JobPool } from "../../src/jobs/pools.ts";
import type { Hint, QueueDeps, QueueSource } from "../../src/jobs/queue.ts";
import { startQueuedJobs } from "../../src/jobs/queued.ts";
import { aJob, handledBy, jobStatus, put, until } from "../contracts/jobs.ts";
import { silent, temporaryStore } from "../store/samples.ts";
import { jobsOptions } from "./harness.ts";

interface Lies {
  /** Hints that it gives for one that it took, each after so many milliseconds. */
  readonly gives: (lane: JobPool, hint: Hint) => readonly { readonly hint: Hint; readonly afterMs: number }[];
  readonly refuses?: () => boolean;
  readonly added?: (lane: JobPool, hint: Hint) => void;
}

function lyingQueue({ gives, refuses, added }: Lies): QueueSource {
  return {
    what: "a lying queue",
    open: async ({ take }: QueueDeps) => ({
      async add(lane, hints) {
        if (refuses?.() === true) throw new Error("no room");
        for (const one of hints) {
          added?.(lane, one);
          for (const { hint, afterMs } of gives(lane, one)) setTimeout(() => void take(lane, hint), afterMs);
        }
      },
      async check() {
        if (refuses?.() === true) throw new Error("no room");
      },
      close: async () => undefined,
    }),
  };
}

async function bed(
  t: TestContext,
  lies: Lies,
  times = { sweepMs: 100, waitLimitMs: 250, horizonMs: 60_000 },
  clock = systemClock,
) {
  const ran: string[] = [];
  let underWay = 0;
  let max = 0;
  let jobs: Jobs | null = null;
  const store = await temporaryStore(t, { clock: systemClock, committed: (wrote) => jobs?.nudge(wrote.put) });
  const handlers = handledBy(async ({ id }) => {
    underWay += 1;
    max = Math.max(max, underWay);
    ran.push(id);
    await pause(1);
    underWay -= 1;
    return undefined;
  });
  const started = startQueuedJobs({
    ...jobsOptions({ store, clock, handlers, log: silent }, 0),
    queue: lyingQueue(lies),
    times,
  });
  jobs = started;
  t.after(() => started.stop());
  await until("the queue is there", () => lies.refuses !== undefined || started.queue().kind === "ready");
  const ids = Array.from({ length: 30 }, (_, index) => `j${index}`);
  const putAll = () => put(store, ...ids.map((id) => aJob(id, Date.now())));
  const allOnce = async (): Promise<void> => {
    await until("no row is left", async () => (await store.jobs.next()) === null);
    assert.deepEqual(ran.toSorted(), ids.toSorted());
    assert.ok(max <= 4, "no more at once than the lane has hands");
  };
  return { store, jobs: started, ran, putAll, allOnce };
}

const truly = (hint: Hint) => [{ hint, afterMs: Math.max(0, hint.dueAt - Date.now()) }];

test("each hint ten times, at any time: each job once", async (t) => {
  const gives: Lies["gives"] = (_, hint) => Array.from({ length: 10 }, (_, index) => ({ hint, afterMs: index * 7 }));
  const { putAll, allOnce } = await bed(t, { gives });
  await putAll();
  await allOnce();
});

test("every hint lost: each job once, by the sweep", async (t) => {
  const { putAll, allOnce } = await bed(t, { gives: () => [] });
  await putAll();
  await allOnce();
});

test("a queue that takes nothing: each job once, and the state says why", async (t) => {
  const { putAll, allOnce, jobs } = await bed(t, { gives: () => [], refuses: () => true });
  await putAll();
  await allOnce();
  const state = jobs.queue();
  assert.deepEqual([state.kind, state.kind === "away" && state.says], ["away", "no room"]);
});

test("hints to jobs that are not there do nothing", async (t) => {
  const gives: Lies["gives"] = (_, hint) => [
    ...truly(hint).map((one) => ({ ...one, hint: { ...hint, id: "nobody" } })),
    ...truly(hint),
  ];
  const { putAll, allOnce } = await bed(t, { gives });
  await putAll();
  await allOnce();
});

test("a hint that comes too early waits for its job's time", async (t) => {
  const early: Lies["gives"] = (_, hint) => [{ hint, afterMs: 0 }];
  const { store, ran } = await bed(t, { gives: early }, { sweepMs: 10_000, waitLimitMs: 10_000, horizonMs: 60_000 });
  const dueAt = Date.now() + 300;
  await put(store, aJob("a", dueAt));
  await until("it has run", () => ran.length === 1);
  assert.ok(Date.now() >= dueAt);
});

test("what is due far from now is not given to the queue", async (t) => {
  const added: string[] = [];
  const lies: Lies = { gives: (_, hint) => truly(hint), added: (_, { id }) => void added.push(id) };
  const { store } = await bed(t, lies);
  await put(store, aJob("far", Date.now() + 3_600_000), aJob("near", Date.now() + 30_000));
  await until("the near one was given", () => added.length > 0);
  await pause(300);
  assert.deepEqual(added, ["near"], "and it once, however often the store is looked at");
});

test("a due job that finds no free slot is offered to the other processes at once", async (t) => {
  const added: string[] = [];
  const lies: Lies = { gives: (_, hint) => truly(hint), added: (_, { id }) => void added.push(id) };
  const { store, ran } = await bed(t, lies, { sweepMs: 60_000, waitLimitMs: 60_000, horizonMs: 70_000 });
  await put(store, ...["a", "b", "c", "d", "e", "f"].map((id) => aJob(id, Date.now())));
  await until("all have run", () => ran.length === 6);
  assert.ok(added.includes("e") && added.includes("f"));
});

test("due jobs start where they were stored, and get no hint while slots keep becoming free", async (t) => {
  const added: string[] = [];
  const lies: Lies = { gives: () => [], added: (_, { id }) => void added.push(id) };
  const times = { sweepMs: 600_000, waitLimitMs: 600_000, horizonMs: 700_000 };
  const now = Date.now();
  const { store, ran } = await bed(t, lies, times, { ...systemClock, now: () => now });
  const haveEnded = async (count: number) => ran.length === count && (await store.jobs.next()) === null;
  await put(store, aJob("first", now));
  await until("the first has ended", () => haveEnded(1));
  added.length = 0;
  await put(store, ...Array.from({ length: 30 }, (_, index) => aJob(`j${index}`, now)));
  await until("all have ended", () => haveEnded(31));
  assert.deepEqual(added, []);
});

test("jobs whose hints came while all slots were taken start when one is free, without a sweep", async (t) => {
  const times = { sweepMs: 600_000, waitLimitMs: 600_000, horizonMs: 700_000 };
  const { putAll, allOnce } = await bed(t, { gives: (_, hint) => truly(hint) }, times);
  await putAll();
  await allOnce();
});

test("a job that another process took over is let go here, and its end there counts", async (t) => {
  let now = Date.now();
  const clock = {
    ...systemClock,
    now: () => now,
    wait: (ms: number, signal?: AbortSignal) => systemClock.wait(Math.min(ms, 50), signal),
  };
  const store = await temporaryStore(t, { clock });
  const seen: string[] = [];
  const jobs = startQueuedJobs({
    ...jobsOptions(
      {
        store,
        clock,
        log: silent,
        handlers: handledBy(async (_, signal) => {
          seen.push("begun");
          await new Promise((resolve) => signal.addEventListener("abort", resolve, { once: true }));
          seen.push("let go");
          throw new Error("lost");
        }),
      },
      0,
    ),
    queue: lyingQueue({ gives: () => [] }),
    times: { sweepMs: 50, waitLimitMs: 0, horizonMs: 60_000 },
  });
  t.after(() => jobs.stop());
  await put(store, aJob("a", now));
  await until("it is under way", () => seen.length === 1);
  // As after a pause longer than the claim.
  const taken = { by: "another", until: now + 3_600_000, now: now + 60_000 };
  await store.transact((tx) => tx.jobs.claim(["a"], taken));
  now += 60_000;
  await until("it is let go", () => seen.includes("let go"));
  await pause(100);
  assert.deepEqual((await jobStatus(store, "a"))?.claim, { by: "another", until: taken.until });
  assert.deepEqual(seen, ["begun", "let go"]);
});

test("a job that is stored while the waiting jobs are read, and finds no free slot, does not wait for a sweep", async (t) => {
  const now = Date.now();
  const clock = { ...systemClock, now: () => now };
  const ends = new Map<string, () => void>();
  const end = (id: string) => ends.get(id)?.();
  const handlers = handledBy(({ id }) => new Promise((resolve) => ends.set(id, () => resolve(undefined))));
  const store = await temporaryStore(t, { clock, committed: (wrote) => jobs.nudge(wrote.put) });
  let afterRead: (found: readonly { readonly id: string }[]) => Promise<void> | void = () => undefined;
  const listDue: typeof store.jobs.listDue = async (filter) => {
    const found = await store.jobs.listDue(filter);
    if (found.length > 0) await afterRead(found);
    return found;
  };
  const jobs: Jobs = startQueuedJobs({
    ...jobsOptions({ store: { ...store, jobs: { ...store.jobs, listDue } }, clock, handlers, log: silent }, 0),
    queue: lyingQueue({ gives: () => [] }),
    times: { sweepMs: 600_000, waitLimitMs: 600_000, horizonMs: 700_000 },
  });
  t.after(() => {
    for (const id of ends.keys()) end(id);
    return jobs.stop();
  });
  const start = async (...ids: readonly string[]) => {
    await put(store, ...ids.map((id) => aJob(id, now)));
    await until(`${ids} have started`, () => ids.every((id) => ends.has(id)));
  };
  await start("first");
  end("first");
  await until("the first has ended", async () => (await store.jobs.next()) === null);
  await start("a", "b", "c", "d");
  await new Promise<void>((resolve) => {
    afterRead = (found) => (found.some(({ id }) => id === "waiting") ? resolve() : undefined);
    void put(store, aJob("waiting", now));
  });
  await store.transact((tx) => tx.jobs.claim(["waiting"], { by: "another replica", now, until: now + 60_000 }));
  await new Promise<void>((resolve) => {
    afterRead = async () => {
      afterRead = () => undefined;
      await until("a slot is free", async () => (await jobs.counts()).running === 3);
      await start("e");
      await put(store, aJob("late", now));
      resolve();
    };
    end("a");
  });
  await pause(20);
  end("b");
  await until("the late job has started", () => ends.has("late"));
});
