// Starts the job runner: embedded on the store, or on a Redis or PostgreSQL queue for several replicas.
import type { JobHandlers, Jobs } from "../core/ports/jobs.ts";
import type { Store } from "../core/ports/store.ts";
import type { PostgresQueueOptions } from "../jobs/bullmq/postgres.ts";
import { parseRedisAddress } from "../jobs/bullmq/redis-address.ts";
import { startEmbeddedJobs } from "../jobs/embedded.ts";
import type { QueueSource } from "../jobs/queue.ts";
import { startQueuedJobs } from "../jobs/queued.ts";
import type { AppContext } from "./base.ts";
import type { Dispatch } from "./dispatch.ts";

/**
 * Uses Redis if the environment names it, else PostgreSQL if the store is there, else no queue. Throws with a message
 * for the admin if a URL is malformed. The queue need not be reachable at start-up.
 */
export async function queueSource(
  { config, secrets }: Pick<AppContext, "config" | "secrets">,
  database: PostgresQueueOptions | null,
): Promise<QueueSource | null> {
  const { redisUrlEnv, redisCaFile, redisPrefix: prefix } = config.jobs;
  const url = secrets.named?.(redisUrlEnv) ?? "";
  if (url !== "") {
    const address = parseRedisAddress(url, redisUrlEnv, redisCaFile);
    const { redisQueue } = await import("../jobs/bullmq/redis.ts");
    return redisQueue({ address, prefix });
  }
  if (database === null) return null;
  const { postgresQueue } = await import("../jobs/bullmq/postgres.ts");
  return postgresQueue(database);
}

export interface StartJobs {
  readonly store: Store;
  readonly handlers: JobHandlers;
  readonly waits: Dispatch["waits"];
  readonly queue: QueueSource | null;
  /** The store is a file that only this process has open. */
  readonly isAlone: boolean;
}

export function startJobs(base: AppContext, { store, handlers, waits, queue, isAlone }: StartJobs): Jobs {
  const { config, clock, log, runner, closing, notifier } = base;
  const options = {
    store,
    clock,
    log,
    runner,
    handlers,
    waits,
    limits: config.jobs.limits,
    isAlone,
  };
  const jobs = queue === null ? startEmbeddedJobs(options) : startQueuedJobs({ ...options, queue });
  closing.add(() => jobs.stop());
  notifier.listen(({ put = [] }) => jobs.nudge(put));
  return jobs;
}
