// Sends pipelined statements on one PostgreSQL connection, and checks how many rows each one changed.
import type { Client } from "pg";
import type { Row, Statement, StatementResult } from "../worker-messages.ts";
import { numberPlaceholders } from "./dialect.ts";
import { Conflict } from "./faults.ts";

/** Named statements are planned once per connection. Beyond this many, statements are planned each time. */
const maxNamed = 300;
const prepared = new Map<string, { readonly text: string; readonly name?: string }>();

/** Control statements have nothing to plan. */
const controlStatement = /^(BEGIN|COMMIT|ROLLBACK|SAVEPOINT|RELEASE|SET|ALTER|CREATE|DECLARE|FETCH|CLOSE|VACUUM)\b/;

function toPrepared(sql: string): { readonly text: string; readonly name?: string } {
  if (controlStatement.test(sql)) return { text: sql };
  const cached = prepared.get(sql);
  if (cached !== undefined) return cached;
  const text = sql.includes("?") ? numberPlaceholders(sql) : sql;
  if (prepared.size >= maxNamed) return { text };
  const entry = { text, name: `cs${prepared.size}` };
  prepared.set(sql, entry);
  return entry;
}

/**
 * Sends all before the first is answered (pg's pipeline mode). In a transaction, none after a failed one has an effect.
 * Throws the first error, or `Conflict`.
 */
export async function send(client: Client, statements: readonly Statement[]): Promise<readonly StatementResult[]> {
  corkForTick(client);
  const settled = await Promise.allSettled(statements.map((statement) => sendOne(client, statement)));
  return settled.map((result, index) => {
    if (result.status === "rejected") throw result.reason;
    const { mustChange, sql } = statements[index] ?? {};
    if (mustChange !== undefined && result.value.changes !== mustChange)
      throw new Conflict(`${result.value.changes} rows changed instead of ${mustChange}: ${sql}`);
    return result.value;
  });
}

/** All that is sent before this tick ends leaves in one write. pg would write each statement separately. */
function corkForTick({ connection: { stream } }: Pick<Client, "connection">): void {
  stream.cork();
  process.nextTick(() => stream.uncork());
}

export async function sendOne(client: Pick<Client, "query">, { sql, params }: Statement): Promise<StatementResult> {
  const { rows, rowCount } = await client.query<Row>(toPrepared(sql), [...params]);
  return { rows, changes: rowCount ?? 0 };
}

/** A command without parameters or answer. */
export const command = (sql: string): Statement => ({ sql, params: [] });
