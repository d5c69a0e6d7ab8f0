// Reads the server's catalogs on the monitoring login. A part that fails is noted, and the others are still read.

import type { ConnectFailure } from "../../../core/ports/databases.ts";
import { oneLine } from "../../../core/text/one-line.ts";
import { visible } from "../../../core/text/visible.ts";
import type { Connector, Session } from "../port.ts";
import { QueryError } from "../query-error.ts";

const withinMs = 8_000;
/** One row for each connection of the server. */
const limits = { maxRows: 30_000, maxBytes: 16 * 2 ** 20 };
const maxNameLength = 130;

/** With this search path, no user's function or operator can stand in for the server's. */
const settings = `SELECT pg_catalog.set_config('search_path', 'pg_catalog, pg_temp', true),
  pg_catalog.set_config('statement_timeout', '3s', true), pg_catalog.set_config('lock_timeout', '500ms', true),
  pg_catalog.set_config('idle_in_transaction_session_timeout', '30s', true), pg_catalog.set_config('jit', 'off', true)`;

export interface Row {
  /** Null for NULL. */
  text(column: string): string | null;
  /** 0 for NULL. */
  number(column: string): number;
  flag(column: string): boolean;
  /** A name that a user chose, on one line and without a backtick, which would begin a command in the bot's sentences. */
  name(column: string): string;
}

export interface Catalog extends Omit<Session, "query"> {
  /** Returns null if it failed, and then names `what` in `unseen`. */
  read(what: string, text: string, values?: readonly string[]): Promise<readonly Row[] | null>;
  readonly unseen: string[];
}

/** SQL for the milliseconds since a time. */
export const msSince = (time: string): string => `floor(extract(epoch FROM clock_timestamp() - (${time})) * 1000)`;

export async function begin({ query }: Session): Promise<void> {
  // By a database's defaults, it could be serializable and deferrable, and wait for the transaction that blocks the others.
  await query("BEGIN ISOLATION LEVEL READ COMMITTED, READ ONLY");
  await query(settings);
}

/** PgBouncer drops a server connection whose client leaves in a transaction. */
export const rollBack = ({ query }: Session): Promise<unknown> => query("ROLLBACK").catch(() => undefined);

export function withCatalog<T>(
  connector: Connector,
  signal: AbortSignal | undefined,
  work: (catalog: Catalog) => Promise<T>,
): Promise<T | ConnectFailure> {
  return connector.withSession({ login: "monitor", withinMs, ...(signal && { signal }) }, async (session) => {
    const unseen: string[] = [];
    let isBegun = false;
    const read: Catalog["read"] = async (what, text, values = []) => {
      try {
        if (!isBegun) await begin(session);
        isBegun = true;
        const { columns, rows } = await session.query(text, { values, ...limits });
        const indexes = new Map(columns.map(({ name }, index) => [name, index]));
        return rows.map((row) => toRow((column) => row[indexes.get(column) ?? -1] ?? null));
      } catch (error) {
        if (!(error instanceof QueryError)) throw error;
        unseen.push(`The bot could not read ${what}: ${explain(error)}.`);
        isBegun = false;
        await rollBack(session);
        return null;
      }
    };
    const result = await work({ ...session, read, unseen });
    if (isBegun) await rollBack(session);
    return result;
  });
}

const reasons: Readonly<Record<string, string>> = {
  "42501": "its login lacks the right",
  "55P03": "a system catalog is locked",
  "57014": "the database did not answer in time",
};

const explain = ({ sqlState, message }: QueryError): string => reasons[sqlState ?? ""] ?? message;

function toRow(text: Row["text"]): Row {
  return {
    text,
    number: (column) => Number(text(column)) || 0,
    flag: (column) => text(column) === "t",
    name: (column) => visible(oneLine(text(column) ?? "", maxNameLength)).replaceAll("`", "'"),
  };
}
