// The port that reads SQL text without a database, and what it finds in a statement.

import type { DatabaseEntry } from "../config/databases.ts";
import type { Refusal } from "../refusal.ts";
import type { SqlFrame } from "./frame.ts";
import type { SqlMaintenance } from "./maintenance.ts";

export interface SqlParser {
  /**
   * At least one statement, or the refusal of the first that the bot does not run. It knows only the text: views,
   * triggers, defaults and what a function does are in the database's catalog. It throws only if the parser can't load.
   */
  readStatements(text: string, context?: SqlContext): Promise<readonly SqlStatement[] | Refusal>;
  /** Another session's query on one line, with `?` for each value, no comments, and `…` for what is left out. */
  withoutValues(queryText: string): Promise<string>;
}

/** What decides, besides the text, whether SQL writes or returns a secret. */
export interface SqlContext {
  readonly entry?: Pick<DatabaseEntry, "tablesWithoutSecrets">;
  /** For `$1`, `$2` and so on. They say which keys a read asks for. A write's are not judged. */
  readonly values?: readonly (string | null | undefined)[] | undefined;
}

/** As the catalog spells it: folded to lower case unless it was quoted. Without a schema, `search_path` decides. */
export interface SqlName {
  readonly schema: string | null;
  readonly name: string;
}

export interface SqlStatement {
  /** Exactly as typed, without the semicolon and the comments around it. */
  readonly text: string;
  /** The same for all statements of a script. Absent if the script has nothing else. */
  readonly frame?: SqlFrame;
  /** The SET CONSTRAINTS statements right before it. */
  readonly setConstraints?: readonly string[];
  /** Where it starts, from 1. */
  readonly line: number;
  /** Such as `UPDATE`, `SELECT FOR UPDATE`, `EXPLAIN ANALYZE DELETE` or `DROP INDEX`. It holds no typed text. */
  readonly command: string;
  /** Such as `\dt`, if that was typed. `text` is then the bot's own query for it. */
  readonly psqlCommand?: string;
  /** What the write under a plain EXPLAIN would do. */
  readonly explainedWrite?: Pick<SqlStatement, "writes" | "setColumns">;
  readonly kind: "read" | "write" | "ddl";
  /** One entry for each operation, so an upsert has two, and a MERGE has `merge` and its actions. */
  readonly writes: readonly SqlWrite[];
  /** All columns that its updates may set, of any table. */
  readonly setColumns: readonly string[];
  /** Tables and views, without the names of WITH queries. */
  readonly reads: readonly SqlName[];
  /** The relations that DDL creates, alters or drops. */
  readonly defines: readonly SqlName[];
  /** What else DDL deletes with its data, such as “column orders.note” or “schema shop”. */
  readonly lostData: readonly string[];
  readonly functions: readonly SqlName[];
  /** Names after a dot. PostgreSQL runs `t.total` as `total(t)` if there is no such column. */
  readonly fields: readonly string[];
  readonly operators: readonly SqlName[];
  /** Of casts, literals and columns. An array has the name of its elements. */
  readonly types: readonly SqlName[];
  /** 1 for `$1`, in ascending order. */
  readonly parameters: readonly number[];
  readonly hasReturning: boolean;
  readonly maintenance?: MaintenanceStatement;
  /** The name in a CREATE INDEX IF NOT EXISTS without CONCURRENTLY. */
  readonly optionalIndex?: string;
  /** TRUNCATE or DDL with CASCADE, which reaches objects that the text does not name. */
  readonly hasCascade: boolean;
  /** It runs or defines code, as DO, CALL and CREATE FUNCTION do. Whether `functions` are such code, the catalog knows. */
  readonly hasHiddenCode: boolean;
  /** For a DO block in whose body the bot finds DDL. `takesRole`: it also sets its own role. */
  readonly blockDdl?: { readonly takesRole: boolean };
  /** DDL that `creates` a temporary table, or only `changes` those that its script has created. */
  readonly temporary?: "creates" | "changes";
  /** `EXPLAIN` can be put before it. */
  readonly canExplain: boolean;
  /** What keeps a count of changed rows from bounding its effect, such as `TRUNCATE` or `setval()`. Null if nothing does. */
  readonly uncountable: string | null;
  /** The strongest for each relation, strongest first. They are held until the transaction ends. */
  readonly locks: readonly SqlLock[];
}

export interface SqlWrite {
  readonly relation: SqlName;
  readonly operation: "insert" | "update" | "delete" | "merge" | "truncate";
  /** Why an update or delete may reach every row. `unrelated-where`: it can hold whatever the row is. */
  readonly everyRow: "no-where" | "always-true" | "unrelated-where" | null;
}

export interface SqlLock {
  /** Null for tables that the text does not name, such as those that CASCADE reaches. */
  readonly relation: SqlName | null;
  readonly mode: SqlLockMode;
  /** Who must wait: only `ddl`, whoever wants the same `rows`, all `writes`, or `everything`. */
  readonly blocks: "ddl" | "rows" | "writes" | "everything";
  /** The same in words, such as “blocks all reads and writes”. */
  readonly effect: string;
}

export type SqlLockMode =
  | "ACCESS SHARE"
  | "ROW SHARE"
  | "ROW EXCLUSIVE"
  | "SHARE UPDATE EXCLUSIVE"
  | "SHARE"
  | "SHARE ROW EXCLUSIVE"
  | "EXCLUSIVE"
  | "ACCESS EXCLUSIVE";

export interface MaintenanceStatement extends SqlMaintenance {
  /** Tables or indexes. Without any, it works on all tables of `schema`, or of the database. */
  readonly relations: readonly SqlName[];
  readonly schema?: string | undefined;
  readonly newIndex?: string | undefined;
  /** IF EXISTS or IF NOT EXISTS. */
  readonly isOptional?: boolean | undefined;
  /** VACUUM with ANALYZE. */
  readonly alsoAnalyzes?: boolean;
}
