// Runs the BullMQ job queue on Redis (single server, Sentinel or Cluster), with a producer and a consumer client.
import { createRedisBackend, withBackend } from "bullmq";
import { Cluster, type ClusterOptions, Redis, type RedisOptions } from "ioredis";
import { backoffMs } from "../../core/async/backoff.ts";
import { errorMessage } from "../../core/text/error-message.ts";
import { type QueueSource, withDeadline } from "../queue.ts";
import { openBullMq } from "./open.ts";
import type { RedisAddress } from "./redis-address.ts";

export interface RedisQueueOptions {
  readonly address: RedisAddress;
  /** The prefix of every key, so that several bots can share a Redis. */
  readonly prefix: string;
}

const connectWithinMs = 5_000;
const answerWithinMs = 2_000;

/** Adding must fail at once if Redis is down: the store still knows what is due. */
const producerOptions = { enableOfflineQueue: false, maxRetriesPerRequest: 1, commandTimeout: answerWithinMs } as const;
/** BullMQ's workers wait for Redis to come back. */
const consumerOptions = { maxRetriesPerRequest: null } as const;

export function redisQueue({ address, prefix }: RedisQueueOptions): QueueSource {
  return {
    what: `Redis at ${address.where}`,
    async open(deps) {
      const clients: RedisClient[] = [];
      let lastError = "";
      const evicts = (policy: string): void => {
        if (lastError === policy) return;
        lastError = policy;
        deps.log.warn("Redis evicts keys when it is full: jobs may start late, none is lost", {
          where: address.where,
          policy,
          fix: "set maxmemory-policy noeviction there",
        });
      };
      const ended = new AbortController();
      const end = async (): Promise<void> => {
        ended.abort();
        for (const client of clients) client.disconnect();
      };
      try {
        const onError = (error: Error): void => deps.log.debug("Redis had trouble", { says: error.message });
        const listeners = { onError, evicts };
        const open = (options: ClientOverrides): Promise<RedisClient> =>
          connect(trackWithCopies(clients, redisClient(address, options, ended.signal), listeners));
        const producer = await open(producerOptions);
        const consumer = await open(consumerOptions);
        const classes = withBackend(createRedisBackend);
        // BullMQ's scripts touch several keys at once, so in a cluster they must share a hash slot.
        const keyPrefix = address.kind === "cluster" ? `{${prefix}}` : prefix;
        const check = async (): Promise<void> => {
          try {
            await producer.set(`${keyPrefix}:alive`, "1", "PX", 60_000);
          } catch (error) {
            if (isCommandTimeout(error)) forceReconnect(clients);
            throw error;
          }
        };
        return await openBullMq({ classes, producer, consumer, prefix: keyPrefix, bulkFrom: 2, check, end }, deps);
      } catch (error) {
        await end();
        throw withoutCommand(error);
      }
    },
  };
}

export type RedisClient = Redis | Cluster;

type ClientOverrides = Pick<RedisOptions, "maxRetriesPerRequest" | "enableOfflineQueue" | "commandTimeout">;

/** The client is not connected yet. BullMQ may connect it again after the queue has closed, so `ended` stops its retries. */
export function redisClient(address: RedisAddress, overrides: ClientOverrides, ended?: AbortSignal): RedisClient {
  const { kind, nodes, master, db, login, sentinelLogin, tls } = address;
  const retry = (times: number): number | null =>
    ended?.aborted ? null : backoffMs(times, { firstMs: 100, maxMs: 2_000 });
  const common = {
    ...overrides,
    ...loginOptions(login),
    ...(tls === null ? {} : { tls }),
    db,
    // With RESP3, a server could move the client to another address, and some proxies don't speak it.
    protocol: 2,
    lazyConnect: true,
    connectTimeout: connectWithinMs,
    keepAlive: 10_000,
    retryStrategy: retry,
    // After a failover the old master is a replica that takes no writes.
    reconnectOnError: (error) => (error.message.startsWith("READONLY") ? 2 : false),
  } satisfies RedisOptions;
  if (kind === "cluster") {
    const { enableOfflineQueue = true } = overrides;
    const options = {
      lazyConnect: true,
      enableOfflineQueue,
      // If this check finds the cluster down, `connect()` never settles, and a worker that reconnects waits forever.
      enableReadyCheck: !enableOfflineQueue,
      clusterRetryStrategy: retry,
      redisOptions: common,
      // Connect by name, since certificates are issued for names.
      ...(tls === null ? {} : { dnsLookup: (host, done) => done(null, host) }),
    } satisfies ClusterOptions;
    return new Cluster([...nodes], options);
  }
  if (kind === "single") return new Redis({ ...common, ...nodes[0] });
  const { username, password } = loginOptions(sentinelLogin);
  return new Redis({
    ...common,
    sentinels: [...nodes],
    name: master,
    sentinelRetryStrategy: retry,
    // A hanging sentinel must not keep the client from asking the next.
    sentinelCommandTimeout: answerWithinMs,
    ...(username === undefined ? {} : { sentinelUsername: username }),
    ...(password === undefined ? {} : { sentinelPassword: password }),
    ...(tls === null ? {} : { enableTLSForSentinelMode: true, sentinelTLS: tls }),
  });
}

function loginOptions({ user, password }: RedisAddress["login"]): { username?: string; password?: string } {
  const secret = password();
  return { ...(user === null ? {} : { username: user }), ...(secret === null ? {} : { password: secret }) };
}

interface Listeners {
  readonly onError: (error: Error) => void;
  readonly evicts: (policy: string) => void;
}

/** Also tracks the copies that BullMQ makes for fetching, so that all can be closed whatever BullMQ waits for. */
function trackWithCopies(clients: RedisClient[], client: RedisClient, listeners: Listeners): RedisClient {
  track(clients, client, listeners);
  if (client instanceof Redis) {
    const copy = client.duplicate.bind(client);
    client.duplicate = (overrides) => track(clients, copy(overrides), listeners);
  } else {
    const copy = client.duplicate.bind(client);
    client.duplicate = (...args: Parameters<Cluster["duplicate"]>) => track(clients, copy(...args), listeners);
  }
  return client;
}

function track<C extends RedisClient>(clients: RedisClient[], client: C, { onError, evicts }: Listeners): C {
  clients.push(client);
  client.on("error", onError);
  reportEviction(client, evicts);
  return client;
}

/** An error of ioredis carries the command that failed, with the password where that was AUTH. */
export function withoutCommand(error: unknown): Error {
  return new Error(errorMessage(error));
}

/** Connects, or throws the error of the first attempt. */
async function connect<C extends RedisClient>(client: C): Promise<C> {
  let lastError: Error | null = null;
  const rememberError = (error: Error): void => {
    lastError = error;
  };
  client.on("error", rememberError);
  try {
    await withDeadline(2 * connectWithinMs, "connecting to Redis", client.connect());
  } catch (error) {
    throw lastError ?? error;
  } finally {
    client.off("error", rememberError);
  }
  return client;
}

interface InfoClient {
  info(): Promise<string>;
}

const policyLine = /^maxmemory_policy:(.*)$/m;
const noEviction = "noeviction";

/**
 * Reports a Redis eviction policy to the bot's log. BullMQ would print it to stderr for each connection. BullMQ still
 * gets the rest of INFO, which it needs for the version. `report` is called each time an evicting policy is read.
 */
export function reportEviction(client: InfoClient, report: (policy: string) => void): void {
  const info = client.info.bind(client);
  const infoWithoutPolicy = async (): Promise<string> => {
    const text = await info();
    const policy = policyLine.exec(text)?.[1]?.trim() ?? noEviction;
    if (policy === noEviction) return text;
    report(policy);
    return text.replace(policyLine, `maxmemory_policy:${noEviction}`);
  };
  // ioredis asks with a callback while it connects.
  const wrapped = (...args: readonly unknown[]): unknown =>
    args.length === 0 ? infoWithoutPolicy() : Reflect.apply(info, client, args);
  Object.assign(client, { info: wrapped });
}

/**
 * Reopens the connections to an unresponsive Redis, so that the queue follows a failover.
 * Otherwise connections to a dead machine last until the TCP timeout, a quarter of an hour, long after another was
 * promoted. Drops only established connections: ioredis never recovers one that is ended while it asks the sentinels.
 */
function forceReconnect(clients: readonly (Redis | Cluster)[]): void {
  for (const client of clients) if (client.status === "ready" || client.status === "connect") client.disconnect(true);
}

/** Whether the command timed out, rather than got an error reply. */
function isCommandTimeout(error: unknown): boolean {
  return error instanceof Error && /^Command timed out$/.test(error.message);
}
