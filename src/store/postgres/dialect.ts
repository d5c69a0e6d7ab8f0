// Handles the ways PostgreSQL differs from SQLite: column types, parameter placeholders and numeric results.
import { PostgresAdapter, PostgresIntrospector, PostgresQueryCompiler } from "kysely";
import type { DialectParts } from "../dialect.ts";

export const postgres: DialectParts = {
  createAdapter: () => new PostgresAdapter(),
  createIntrospector: (db) => new PostgresIntrospector(db),
  createQueryCompiler: () => new PostgresQueryCompiler(),
};

/**
 * Adapts a migration's statement to PostgreSQL. Text is compared by bytes, as in SQLite, so orders match and a libc
 * change can't corrupt an index. Integer keys become BIGINT, since they may pass 2^31.
 */
export function toPostgresDdl(sql: string): string {
  return sql
    .replace(/\bTEXT\b/g, 'TEXT COLLATE "C"')
    .replace(/\bBLOB\b/g, "BYTEA")
    .replace(/\bINTEGER NOT NULL PRIMARY KEY\b/g, "BIGINT NOT NULL PRIMARY KEY");
}

/** `?` → `$1`, `$2`, …; statements written by hand hold no other question mark. */
export function numberPlaceholders(sql: string): string {
  let count = 0;
  return sql.replace(/\?/g, () => {
    count += 1;
    return `$${count}`;
  });
}

/** pg_type.oid of int8, int2 and int4: read as numbers. Everything else but bytes stays the text that it is. */
const numberTypes: ReadonlySet<number> = new Set([20, 21, 23]);
const byteaType = 17;

/** Throws for a number that a double cannot hold exactly. */
export function typeParser(type: number): (text: string) => string | number | Uint8Array {
  if (type === byteaType) return toBytes;
  return numberTypes.has(type) ? exactNumber : (text) => text;
}

function exactNumber(text: string): number {
  const value = Number(text);
  if (!Number.isSafeInteger(value)) throw new Error(`the database gave ${text}, which is too large a number`);
  return value;
}

/** Each session sets `bytea_output` to `hex`. */
const toBytes = (text: string): Uint8Array => Buffer.from(text.slice("\\x".length), "hex");
