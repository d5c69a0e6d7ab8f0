// Installs the newest PostgreSQL from conda-forge, for `npm run test:postgres -- --newest`.
import { cacheRoot } from "../cluster/build.ts";
import { condaPackage } from "../support/conda.ts";

export const newestPostgres = "18.6";

/** The files about people's databases. The store's own run on it too where they are named. */
export const isAboutSql = (file: string): boolean => /\/(sql-|databases[/.])|integrations\/postgres\//.test(file);

/** Returns a value for `PG_BIN`. */
export function installNewestPostgres(): Promise<string> {
  // Root's server runs as another user, who may not enter root's home.
  const cache = process.getuid?.() === 0 ? "/var/cache/countersign-test-bed" : cacheRoot(process.env);
  return condaPackage("postgresql", newestPostgres, { variable: "PG_BIN", cache });
}
