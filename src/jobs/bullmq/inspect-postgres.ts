// Inspects BullMQ's tables in PostgreSQL: whether they exist and fit this version. Changes nothing.
import { BULLMQ_MAJOR_VERSION, LATEST_SCHEMA_VERSION, DEFAULT_SCHEMA as schema } from "bullmq";
import pg from "pg";
import { withDeadline } from "../queue.ts";
import type { PostgresQueueOptions } from "./postgres.ts";

export type QueueSchemaInfo =
  /** The tables are created at the first start, if the database user has the privilege. */
  | { readonly kind: "none"; readonly mayMake: boolean }
  /** `needs`: the major version of BullMQ that the tables require. If it is above ours, a newer BullMQ made them. */
  | { readonly kind: "there"; readonly version: number; readonly needs: number; readonly mayUse: boolean };

const timeoutMs = 5_000;

/** Throws when the database does not answer. */
export async function inspectPostgresQueue({ pool }: Pick<PostgresQueueOptions, "pool">): Promise<QueueSchemaInfo> {
  const client = new pg.Client(pool);
  client.on("error", () => undefined);
  try {
    await withDeadline(timeoutMs, "connecting to the database", client.connect());
    return await withDeadline(timeoutMs, "asking the database", readSchema(client));
  } finally {
    await client.end().catch(() => undefined);
  }
}

async function readSchema(client: pg.Client): Promise<QueueSchemaInfo> {
  const found = await client.query<{ there: boolean; make: boolean; use: boolean | null }>(
    `SELECT has_database_privilege(current_database(), 'CREATE') AS make,
       EXISTS (SELECT FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
               WHERE n.nspname = $1 AND c.relname = 'migration') AS there,
       (SELECT has_schema_privilege(oid, 'USAGE') FROM pg_namespace WHERE nspname = $1) AS use`,
    [schema],
  );
  const row = found.rows[0];
  if (row?.there !== true) return { kind: "none", mayMake: row?.make === true };
  if (row.use !== true) return { kind: "there", version: 0, needs: 0, mayUse: false };
  const { rows } = await client.query<{ version: number; needs: number }>(
    `SELECT COALESCE(MAX(version), 0)::int AS version, COALESCE(MAX(min_client_version), 0)::int AS needs
     FROM ${schema}.migration`,
  );
  const { version = 0, needs = 0 } = rows[0] ?? {};
  return { kind: "there", version, needs, mayUse: true };
}

/** Compares the tables' version with the one that this BullMQ needs. */
export function compareSchemaVersion({
  version,
  needs,
}: Extract<QueueSchemaInfo, { kind: "there" }>): "yes" | "older" | "newer" {
  if (needs > BULLMQ_MAJOR_VERSION) return "newer";
  return version < LATEST_SCHEMA_VERSION ? "older" : "yes";
}
