// Tests what the runner without a queue logs when the store fails.
import assert from "node:assert/strict";
import { test } from "node:test";
import { startEmbeddedJobs } from "../../src/jobs/embedded.ts";
import { handledBy } from "../contracts/jobs.ts";
import { manualClock, silent, temporaryStore } from "../store/samples.ts";
import { jobsOptions } from "./harness.ts";

test("a store that fails a poll is logged as “could not read due jobs”", async (t) => {
  const clock = manualClock();
  const working = await temporaryStore(t, { clock });
  const fail = () => Promise.reject(new Error("the database is gone"));
  const store = { ...working, jobs: { ...working.jobs, listDue: fail } };
  const warned = Promise.withResolvers<string>();
  const log = { ...silent, warn: warned.resolve };
  const jobs = startEmbeddedJobs(jobsOptions({ store, clock, log, handlers: handledBy(async () => {}) }, 0));
  t.after(() => jobs.stop());
  assert.equal(await warned.promise, "could not read due jobs");
});
