// Resolves the PostgreSQL database of a CLI command from the environment.

import { databaseOptions } from "../app/database.ts";
import type { Config } from "../core/config/config.ts";
import { localClock } from "../core/time/system-clock.ts";
import type { PostgresOptions } from "../store/postgres/single-connection.ts";
import { readDatabaseUrl } from "./settings.ts";

export type NamedDatabase = Pick<PostgresOptions, "settings" | "name" | "local">;

/** null where the store is a file in the data directory. Throws when the configuration wants a database and none is named. */
export function namedDatabase(config: Pick<Config, "database">, env: NodeJS.ProcessEnv): NamedDatabase | null {
  const options = databaseOptions(config, readDatabaseUrl(env, config.database));
  return options === null ? null : { ...options, local: localClock };
}

/** Throws, naming the variable to set, if no database is named. */
export function requireDatabase(config: Pick<Config, "database">, env: NodeJS.ProcessEnv): NamedDatabase {
  const named = namedDatabase(config, env);
  if (named !== null) return named;
  throw new Error(
    `${config.database.urlEnv} is not set. Set it to the address of the PostgreSQL database: postgres://USER:PASSWORD@HOST:5432/DATABASE`,
  );
}
