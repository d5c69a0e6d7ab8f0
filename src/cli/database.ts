// Resolves the PostgreSQL database of a CLI command from the environment.

import { databaseOptions } from "../app/database.ts";
import type { Config } from "../core/config/config.ts";
import { localClock } from "../core/time/system-clock.ts";
import type { PostgresOptions } from "../store/postgres/single-connection.ts";
import { readDatabaseUrl } from "./settings.ts";

export type NamedDatabase = Pick<PostgresOptions, "settings" | "name" | "local">;

/** Returns null if the store is a file in the data directory. Throws if the configuration needs a database and none is set. */
export function namedDatabase(config: Pick<Config, "database">, env: NodeJS.ProcessEnv): NamedDatabase | null {
  const options = databaseOptions(config, readDatabaseUrl(env, config.database));
  return options === null ? null : { ...options, local: localClock };
}

/** Throws, naming the variable to set, if no database is named. */
export function requireDatabase(config: Pick<Config, "database">, env: NodeJS.ProcessEnv): NamedDatabase {
  const database = namedDatabase(config, env);
  if (database !== null) return database;
  throw new Error(
    `${config.database.urlEnv} is not set. Set it to the address of the PostgreSQL database: postgres://USER:PASSWORD@HOST:5432/DATABASE`,
  );
}
