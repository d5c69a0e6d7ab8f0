// Opens a BullMQ queue and worker for each job pool, the same way on Redis and on PostgreSQL.
import type { BackendClasses, Job as BullJob, Queue as BullQueue, IQueueBackend, Worker } from "bullmq";
import { errorMessage } from "../../core/text/error-message.ts";
import { type JobPool, jobPools, poolConcurrency } from "../pools.ts";
import { type Hint, type Queue, type QueueDeps, withDeadline } from "../queue.ts";

export interface BullBackend<B extends IQueueBackend, C> {
  readonly classes: BackendClasses<B, C>;
  /** For adding: fails at once if the backend is down. */
  readonly producer: C;
  /** For fetching: waits until the backend is up. */
  readonly consumer: C;
  /** The prefix of every name in the backend. */
  readonly prefix: string;
  /** A bulk add is faster from this many hints on. */
  readonly bulkFrom: number;
  /** Throws if the backend would accept nothing now. */
  check(): Promise<void>;
  /** Ends the connections, whatever still waits on them. */
  end(): Promise<void>;
}

const openWithinMs = 10_000;
const addWithinMs = 2_000;
const closeWithinMs = 3_000;
/** After this time, the hints of a dead worker go to others. The jobs that they point to have their own claims. */
const lockMs = 30_000;
/** BullMQ keeps a stream of events, which nobody reads here. */
const maxEvents = 100;

type PerPool<T> = Readonly<Record<JobPool, T>>;

export async function openBullMq<B extends IQueueBackend, C>(
  backend: BullBackend<B, C>,
  deps: QueueDeps,
): Promise<Queue> {
  const queues = perPool((lane) => createQueue(backend, lane, deps));
  const workers = perPool((lane) => createWorker(backend, lane, deps));
  const check = (): Promise<void> => withDeadline(addWithinMs, "asking the queue", backend.check());
  const close = async (): Promise<void> => {
    // BullMQ would wait forever to close a connection that is reconnecting.
    const isDown = await check().then(
      () => false,
      () => true,
    );
    const closing = [
      ...Object.values(workers).map((worker) => worker.close(isDown)),
      ...Object.values(queues).map((queue) => queue.close()),
    ];
    await withDeadline(closeWithinMs, "closing the queue", Promise.all(closing)).catch(() => undefined);
    await backend.end();
  };
  try {
    const ready = [...Object.values(queues), ...Object.values(workers)].map((client) => client.waitUntilReady());
    await withDeadline(openWithinMs, "opening the queue", Promise.all(ready));
  } catch (error) {
    await close();
    throw error;
  }
  for (const [lane, worker] of Object.entries(workers))
    worker
      .run()
      .catch((error: unknown) => deps.log.warn("a worker of the queue has ended", { lane, says: errorMessage(error) }));
  return {
    add: (lane, hints, now) =>
      withDeadline(
        addWithinMs,
        "adding to the queue",
        addJobs(
          queues[lane],
          hints.map((hint) => toBullJob(hint, now)),
          backend.bulkFrom,
        ),
      ),
    check,
    close,
  };
}

function perPool<T>(make: (lane: JobPool) => T): PerPool<T> {
  return Object.fromEntries(jobPools.map((lane) => [lane, make(lane)])) as Record<JobPool, T>;
}

type Producer = Pick<BullQueue<Hint>, "add" | "addBulk" | "close" | "waitUntilReady">;

async function addJobs(queue: Producer, jobs: ReturnType<typeof toBullJob>[], bulkFrom: number): Promise<void> {
  if (jobs.length >= bulkFrom) await queue.addBulk(jobs);
  else await Promise.all(jobs.map(({ name, data, opts }) => queue.add(name, data, opts)));
}

/** A handled hint is removed entirely. A later due time makes a new hint, since the earlier one may be running. */
function toBullJob(hint: Hint, now: number) {
  return {
    name: "look",
    data: hint,
    opts: {
      // BullMQ's ids may hold no colon.
      jobId: `${hint.id.replaceAll(":", "|")}@${hint.dueAt}`,
      delay: Math.max(0, hint.dueAt - now),
      removeOnComplete: true,
      removeOnFail: true,
    },
  };
}

function createQueue<B extends IQueueBackend, C>(
  { classes, producer, prefix }: BullBackend<B, C>,
  lane: JobPool,
  { log }: QueueDeps,
): Producer {
  const streams = { events: { maxLen: maxEvents } };
  const queue = new classes.Queue<Hint>(queueName(lane), { connection: producer, prefix, streams });
  queue.on("error", (error: Error) => log.debug("the queue of jobs had trouble", { lane, says: error.message }));
  return queue;
}

function createWorker<B extends IQueueBackend, C>(
  { classes, consumer, prefix }: BullBackend<B, C>,
  lane: JobPool,
  { log, take, limits }: QueueDeps,
): Pick<Worker<Hint>, "close" | "waitUntilReady" | "run"> {
  const takeHint = ({ data }: BullJob<Hint>): Promise<void> => take(lane, data);
  const worker = new classes.Worker<Hint>(queueName(lane), takeHint, {
    connection: consumer,
    prefix,
    concurrency: poolConcurrency(lane, limits),
    lockDuration: lockMs,
    stalledInterval: lockMs,
    maxStalledCount: 1,
    drainDelay: 5,
    // Retries this soon after an outage, instead of BullMQ's 15 s.
    runRetryDelay: 1_000,
    // A running worker whose first connection has failed retries without ever yielding, which would freeze the process.
    autorun: false,
  });
  worker.on("error", (error: Error) => log.debug("a worker of the queue had trouble", { lane, says: error.message }));
  return worker;
}

function queueName(lane: JobPool): string {
  return `countersign-${lane}`;
}
