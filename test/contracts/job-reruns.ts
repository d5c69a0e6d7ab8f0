// The contract tests of a job that is stored while it runs, with or without a queue.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { JobHandler } from "../../src/core/ports/jobs.ts";
import { aJob, gate, handledBy, type JobsHarness, jobStatus, type OpenJobs, put, until } from "./jobs.ts";

const hourMs = 3_600_000;

const untilEmpty = ({ store }: JobsHarness) => until("no row is left", async () => (await store.jobs.next()) === null);
const untilReleased = ({ store }: JobsHarness) =>
  until("it is released", async () => (await jobStatus(store, "a"))?.claim === null);

/** Starts two runners and the job `a`. Its first run lasts until `release`, and then ends as `end` does. */
async function holdFirstRun(bed: JobsHarness, end: JobHandler = async () => undefined) {
  const held = gate();
  const events: string[] = [];
  const handlers = handledBy(async (job, signal) => {
    if (events.push("start") > 1) return undefined;
    await held.opened;
    events.push("end");
    return end(job, signal);
  });
  await bed.start({ handlers });
  await bed.start({ handlers });
  await put(bed.store, aJob("a", bed.now()));
  await until("it runs", () => events.length === 1);
  return { events, release: held.open };
}

export function rerunsContract(name: string, open: OpenJobs): void {
  const rule = (text: string, check: (bed: JobsHarness) => Promise<void>) =>
    test(`a job stored while it runs, ${name}: ${text}`, async (t) => check(await open(t)));

  for (const end of ["ends", "is postponed"])
    rule(`it runs once more, after that run ${end}`, async (bed) => {
      const result = end === "ends" ? undefined : { againAt: bed.now() + hourMs };
      const { events, release } = await holdFirstRun(bed, async () => result);
      for (const inMs of [hourMs, 0, 0, hourMs]) await put(bed.store, aJob("a", bed.now() + inMs));
      release();
      await untilEmpty(bed);
      assert.deepEqual(events, ["start", "end", "start"]);
    });

  rule("a later time is kept, with a new queue position", async (bed) => {
    const { events, release } = await holdFirstRun(bed);
    const dueAt = bed.now() + hourMs;
    await put(bed.store, aJob("a", dueAt));
    release();
    await untilReleased(bed);
    const row = await jobStatus(bed.store, "a");
    assert.deepEqual([row?.dueAt, row?.since, events], [dueAt, dueAt, ["start", "end"]]);
  });

  rule("a failure still backs off", async (bed) => {
    const ran: number[] = [];
    const handlers = handledBy(async (job) => {
      if (ran.push(bed.now()) > 1) return undefined;
      await put(bed.store, job);
      throw new Error("not yet");
    });
    await bed.start({ handlers });
    await put(bed.store, aJob("a", bed.now()));
    await until("it has failed", async () => ran.length > 1 || (await jobStatus(bed.store, "a"))?.failures === 1);
    await bed.pass(1_000);
    await untilEmpty(bed);
    const [first = 0, second = 0, ...more] = ran;
    assert.ok(second - first >= 1_000 && more.length === 0, `${ran}`);
  });

  rule("a handler that always stores its own job is slowed to one run a second", async (bed) => {
    const ran: number[] = [];
    const handlers = handledBy(async () => {
      if (ran.push(bed.now()) < 12) await put(bed.store, aJob("a", 0));
      return undefined;
    });
    await bed.start({ handlers });
    await put(bed.store, aJob("a", bed.now()));
    await until("it waits", async () => ran.length > 11 || ((await bed.store.jobs.next()) ?? 0) > bed.now());
    await bed.pass(1_000);
    await untilEmpty(bed);
    assert.ok((ran[11] ?? 0) - (ran[10] ?? 0) >= 1_000, `${ran}`);
  });

  rule("its holder still renews the claim, and nobody else gets it", async ({ store }) => {
    await put(store, aJob("a", 1));
    await store.transact((tx) => tx.jobs.claim(["a"], { by: "one", until: 10, now: 1 }));
    await put(store, aJob("a", 2), aJob("a", 3));
    assert.deepEqual(await store.transact((tx) => tx.jobs.renew(["a"], { by: "one", until: 20 })), ["a"]);
    await store.transact((tx) => tx.jobs.claim(["a"], { by: "two", until: 30, now: 15 }));
    await store.transact((tx) => tx.jobs.end(["a"], "two"));
    const [row] = await store.jobs.claimed(["a"], { by: "one", until: 20 });
    assert.deepEqual(row?.claim, { by: "one", until: 20 });
  });

  for (const how of ["expires", "is released at a start", "is given back at a stop"])
    rule(`after a claim that ${how}, the run is repeated and a later time is kept`, async ({ store }) => {
      const ids = ["soon", "late"];
      await put(store, ...ids.map((id) => aJob(id, 1)));
      await store.transact((tx) => tx.jobs.claim(ids, { by: "one", until: 10, now: 1 }));
      await put(store, aJob("soon", 5), aJob("late", 500));
      const claim = { by: "two", until: 40, now: how === "expires" ? 10 : 6 };
      await store.transact(async (tx) => {
        if (how.endsWith("start")) await tx.jobs.release();
        if (how.endsWith("stop")) for (const id of ids) await tx.jobs.postpone(id, "one", { at: 1, failures: 0 });
        await tx.jobs.claim(ids, claim);
        await tx.jobs.end(ids, "one");
      });
      assert.equal((await store.jobs.claimed(ids, claim)).length, 2);
      await store.transact((tx) => tx.jobs.end(ids, "two"));
      assert.deepEqual(await store.jobs.due(1_000, 10), [aJob("late", 500)]);
    });
}
