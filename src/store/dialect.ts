// Connects Kysely to the store's own statement runner: Kysely compiles the queries, and the backend runs them.
import {
  type CompiledQuery,
  type DatabaseConnection,
  type Dialect,
  type Driver,
  Kysely,
  type QueryResult,
  SqliteAdapter,
  SqliteIntrospector,
  SqliteQueryCompiler,
} from "kysely";
import type { Tables } from "./tables.ts";
import type { SqlValue, Statement, StatementResult } from "./worker-messages.ts";

export type Database = Kysely<Tables>;

/** Runs one statement, either inside a transaction or outside of any. */
export type RunStatement = (statement: Statement) => Promise<StatementResult>;

/** The parts of a Kysely dialect that differ between databases. */
export type DialectParts = Pick<Dialect, "createAdapter" | "createIntrospector" | "createQueryCompiler">;

const sqlite: DialectParts = {
  createAdapter: () => new SqliteAdapter(),
  createIntrospector: (db) => new SqliteIntrospector(db),
  createQueryCompiler: () => new SqliteQueryCompiler(),
};

/** Returns a Kysely that runs every query through `run`. The writer manages transactions, not Kysely. */
export function createDatabase(run: RunStatement, dialectParts: DialectParts = sqlite): Database {
  return new Kysely<Tables>({ dialect: { ...dialectParts, createDriver: () => createDriver(run) } });
}

export function toStatement(query: CompiledQuery, mustChange?: number): Statement {
  const statement = { sql: query.sql, params: query.parameters as readonly SqlValue[] };
  return mustChange === undefined ? statement : { ...statement, mustChange };
}

/** Repeats the first value until the length is a power of two, so that few statements with a list are planned. */
export function padToPowerOfTwo<T>(values: readonly T[]): readonly T[] {
  const [first] = values;
  if (first === undefined) return values;
  return Array.from({ length: 2 ** Math.ceil(Math.log2(values.length)) }, (_, index) => values[index] ?? first);
}

function createDriver(run: RunStatement): Driver {
  const connection: DatabaseConnection = {
    async executeQuery<R>(query: CompiledQuery): Promise<QueryResult<R>> {
      const { rows, changes } = await run(toStatement(query));
      return { rows: rows as unknown as R[], numAffectedRows: BigInt(changes) };
    },
    streamQuery: () => {
      throw new Error("queries are read in pages here, not streamed");
    },
  };
  const noTransaction = () => Promise.reject(new Error("transactions are opened by Store.transact only"));
  return {
    init: async () => undefined,
    acquireConnection: async () => connection,
    releaseConnection: async () => undefined,
    beginTransaction: noTransaction,
    commitTransaction: noTransaction,
    rollbackTransaction: noTransaction,
    destroy: async () => undefined,
  };
}

/** The placeholders and parameters of `IN (…)`, for at least one value. */
export function paddedList<T extends SqlValue>(
  values: readonly T[],
): { readonly places: string; readonly params: readonly T[] } {
  const params = padToPowerOfTwo(values);
  return { places: `(${params.map(() => "?").join(", ")})`, params };
}
