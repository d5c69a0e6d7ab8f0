// Sets up a database and a policy for maintenance.
import { parse, stringify } from "yaml";
import { createDatabase, type TestDatabase } from "../postgres/databases.ts";
import { sql } from "../postgres/fresh.ts";
import type { Server } from "../postgres/server.ts";
import { readValue, withWrites } from "./sql-writes.ts";

/** Its writing login has the rights of the tables' owner. */
export async function createMaintained(server: Server, name: string, tables: string): Promise<TestDatabase> {
  const database = await createDatabase(server, name, tables);
  await sql(database.adminUrl, `GRANT ${name}_app TO ${database.users.write}`);
  return database;
}

/** As `withWrites`, with a rule that names all maintenance. */
export function withMaintenance(...databases: readonly TestDatabase[]): (text: string) => string {
  const when = { sql: "ddl", risks: ["concurrently", "vacuum", "vacuum-full"] };
  return (text) => {
    const config = parse(withWrites(...databases)(text));
    config.policy.rules.push({ name: "maintenance", when, allow: true });
    return stringify(config);
  };
}

/** `valid`, `invalid` or `absent`. */
export const indexState = (database: TestDatabase, name: string): Promise<string> =>
  readValue(
    database,
    `SELECT CASE (SELECT indisvalid FROM pg_index WHERE indexrelid = to_regclass('${name}'))
      WHEN true THEN 'valid' WHEN false THEN 'invalid' ELSE 'absent' END`,
  );
