// Runs due jobs by hints from a queue that several processes share, and from the store while the queue is down.
import type { Jobs, JobsOptions } from "../core/ports/jobs.ts";
import { releaseAllClaims } from "./embedded.ts";
import { defaultFeederTimes, Feeder, type FeederTimes } from "./feeder.ts";
import { HintConsumer } from "./hint-consumer.ts";
import { type JobPool, jobPoolOf, jobPools } from "./pools.ts";
import type { QueueSource } from "./queue.ts";
import { QueueConnection } from "./queue-connection.ts";
import { JobRunner } from "./runner.ts";

export interface QueuedJobsOptions extends JobsOptions {
  readonly queue: QueueSource;
  readonly times?: FeederTimes;
}

export function startQueuedJobs(options: QueuedJobsOptions): Jobs {
  const { clock, log, limits, queue, times = defaultFeederTimes } = options;
  const work: JobRunner = new JobRunner(options, (pool) => feeders[pool].ended());
  const hintConsumer = new HintConsumer(options, work);
  const pollAll = (): void => {
    for (const feeder of Object.values(feeders)) feeder.look();
  };
  const deps = {
    take: (pool: JobPool, hint: Parameters<HintConsumer["take"]>[1]) => hintConsumer.take(pool, hint),
    limits,
    log,
  };
  const connection: QueueConnection = new QueueConnection(queue, deps, { clock, log, changed: pollAll });
  const parts = { options, work, hintConsumer, connection, times };
  const feeders = Object.fromEntries(jobPools.map((pool) => [pool, new Feeder(parts, pool)])) as Record<
    JobPool,
    Feeder
  >;
  const closing = new AbortController();
  const running = begin(options, work, { connection, feeders: Object.values(feeders), closing: closing.signal });
  return {
    nudge(put) {
      for (const pool of jobPools) feeders[pool].put(put.filter(({ kind }) => jobPoolOf(kind) === pool));
    },
    counts: () => work.counted(),
    queue: () => connection.state,
    async stop() {
      const stopped = work.stop();
      pollAll();
      await stopped;
      closing.abort();
      await running;
    },
  };
}

interface Running {
  readonly connection: QueueConnection;
  readonly feeders: readonly Feeder[];
  readonly closing: AbortSignal;
}

async function begin(options: JobsOptions, work: JobRunner, { connection, feeders, closing }: Running): Promise<void> {
  if (options.isAlone) await releaseAllClaims(options, work.signal);
  await Promise.all([connection.run(closing), ...feeders.map((feeder) => feeder.loop())]);
}
