// One PGlite for all tests of a process, as a session of the writing login.
import { messages, PGlite, types } from "@electric-sql/pglite";
import type { Session } from "../../../src/integrations/postgres/port.ts";
import { findFilteredTable, QueryError } from "../../../src/integrations/postgres/query-error.ts";

const database = await PGlite.create();
await database.exec(`CREATE ROLE reader; CREATE ROLE migrator; CREATE ROLE writer NOINHERIT IN ROLE migrator`);

const typeOids = Object.keys({ ...types.parsers, ...database.parsers, ...database.serializers });
const asText = Object.fromEntries(typeOids.map((oid) => [oid, (text: string) => text]));

/** A timer of the server would keep the process alive, or end the one session. */
const withoutTimers = (text: string): string =>
  text.replaceAll(/set_config\('\w+_timeout'/g, "set_config('test.timeout'").replace(/client_connection_/, "test.");

export const session: Session = {
  version: 190_000,
  isStandby: false,
  async query(text, { values = [], onNotice } = {}) {
    try {
      const { rows } = await database.query<string[]>(withoutTimers(text), [...values], {
        rowMode: "array",
        parsers: asText,
        serializers: asText,
        onNotice: ({ message = "", severity = "", code = "" }) => onNotice?.({ message, severity, sqlState: code }),
      });
      return { columns: [], rows, tag: text.endsWith("COMMIT") ? "COMMIT" : "", cutBy: null };
    } catch (error) {
      if (!(error instanceof messages.DatabaseError)) throw error;
      throw new QueryError("server", {
        sqlState: error.code,
        filteredTable: findFilteredTable(error),
        serverMessage: { message: error.message, context: error.where },
      });
    }
  },
};

/** Empties the schemas `public` and `archive`, and runs `seed` as their owner. After `RESET ROLE` it is a superuser. */
export async function resetDatabase(seed: string): Promise<void> {
  await database.exec("ROLLBACK");
  await database.exec(`SET SESSION AUTHORIZATION postgres; SET search_path = public;
    DROP SCHEMA IF EXISTS public, archive CASCADE;
    CREATE SCHEMA public AUTHORIZATION migrator; CREATE SCHEMA archive AUTHORIZATION migrator;
    GRANT USAGE ON SCHEMA public, archive TO PUBLIC;
    SET ROLE migrator; ${seed}; RESET ROLE; SET SESSION AUTHORIZATION writer`);
}

export async function inCatalog<T>(work: () => Promise<T>): Promise<T> {
  await database.exec("BEGIN; SET LOCAL search_path = pg_catalog");
  return work().finally(() => database.exec("ROLLBACK"));
}
