// Builds the store, clock and runners for the job contract without a queue.
import type { TestContext } from "node:test";
import type { Jobs, JobsOptions } from "../../src/core/ports/jobs.ts";
import { startEmbeddedJobs } from "../../src/jobs/embedded.ts";
import type { JobsHarness } from "../contracts/jobs.ts";
import { defaultLimits } from "../contracts/jobs.ts";
import { manualClock, silent, temporaryStore } from "../store/samples.ts";

/** Without a queue, on a clock that a hand moves. */
export async function embeddedHarness(t: TestContext): Promise<JobsHarness> {
  const clock = manualClock(1_000_000);
  const started: Jobs[] = [];
  let isDeaf = false;
  const store = await temporaryStore(t, {
    clock,
    committed: ({ put }) => {
      if (!isDeaf) for (const jobs of started) jobs.nudge(put);
    },
  });
  return {
    store,
    now: () => clock.now(),
    sweepMs: 15_000,
    async pass(ms) {
      // Whoever is about to nap must nap first.
      for (let turn = 0; turn < 20; turn += 1) await new Promise((resolve) => setImmediate(resolve));
      clock.set(clock.now() + ms);
    },
    async start(options) {
      const jobs = startEmbeddedJobs(jobsOptions({ ...options, store, clock }, started.length));
      started.push(jobs);
      t.after(() => jobs.stop());
      return jobs;
    },
    deafen: () => {
      isDeaf = true;
    },
  };
}

export function jobsOptions(
  given: Pick<JobsOptions, "store" | "clock" | "handlers"> & Partial<JobsOptions>,
  number: number,
): JobsOptions {
  return { limits: defaultLimits, isAlone: false, runner: `runner-${number}`, log: silent, ...given };
}
