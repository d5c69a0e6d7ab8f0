// Runs the BullMQ job queue on PostgreSQL, in its own schema and with tables that BullMQ creates.
import { createPostgresBackend, type PgPool, runMigrations, withBackend } from "bullmq";
import pg from "pg";
import { jobPools } from "../pools.ts";
import type { QueueSource } from "../queue.ts";
import { openBullMq } from "./open.ts";

/** BullMQ's default schema name. BullMQ assumes that a pool passed to it uses this schema. */
const schema = "bullmq";
/** A bulk add uses temporary tables, which cost as much as a dozen single adds. */
const bulkFrom = 10;
/** Connections shared for queries. Each worker also listens on one of its own. */
const queryConnections = 6;

export interface PostgresQueueOptions {
  /** How the database is reached; BullMQ's share of connections and its schema are added here. */
  readonly pool: pg.PoolConfig;
  /** `host:port/database`: may be printed. */
  readonly where: string;
}

export function postgresQueue({ pool: config, where }: PostgresQueueOptions): QueueSource {
  return {
    what: `PostgreSQL at ${where}`,
    async open(deps) {
      const pool = new pg.Pool({
        ...config,
        max: jobPools.length + queryConnections,
        keepAlive: true,
        // This is not set by `options` while connecting, because PgBouncer does not pass those on.
        onConnect: async (client) => {
          await config.onConnect?.(client);
          await client.query(`SET search_path = ${schema}`);
        },
      });
      pool.on("connect", (client) => client.on("error", () => undefined));
      pool.on("error", (error) => deps.log.debug("a connection of the queue ended", { says: error.message }));
      try {
        await migrate(pool);
        const classes = withBackend(createPostgresBackend);
        return await openBullMq(
          {
            classes,
            producer: asBullPool(pool),
            consumer: asBullPool(pool),
            prefix: "",
            bulkFrom,
            check: async () => void (await pool.query("SELECT 1 FROM migration LIMIT 1")),
            end: () => endPool(pool),
          },
          deps,
        );
      } catch (error) {
        await endPool(pool);
        throw error;
      }
    },
  };
}

/** BullMQ accepts any pg pool, but the two type declarations of `on` are incompatible. */
function asBullPool(pool: pg.Pool): PgPool {
  return pool as unknown as PgPool;
}

async function migrate(pool: pg.Pool): Promise<void> {
  const client = await pool.connect();
  try {
    await runMigrations(client, schema);
  } finally {
    client.release();
  }
}

async function endPool(pool: pg.Pool): Promise<void> {
  if (!pool.ending) await pool.end().catch(() => undefined);
}
