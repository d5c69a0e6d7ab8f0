// What a database says about SQL before anybody has approved it.

import type { SqlTable } from "./input.ts";
import type { SqlStatement } from "./statements.ts";

export interface InspectionRequest {
  /** The one that would run it, since rights and `search_path` are the login's. */
  readonly login: "read" | "write";
  readonly text: string;
  readonly statements: readonly SqlStatement[];
  /** For `$1`, `$2` and so on. */
  readonly values?: readonly (string | null)[];
  readonly requestId?: string;
}

/** It holds names from the catalog, and no value of a row. All but `estimate` stays the same while the schema does. */
export interface SqlInspection {
  /** Also those behind views and cascades. A partition is listed only if it is foreign. */
  readonly tables: readonly SqlTable[];
  /** A line for each cascade, trigger, rule, written view and table with row security. */
  readonly effects: readonly string[];
  readonly hiddenCode: readonly string[];
  /** A digest of the functions, triggers, rules, views and policies that it reaches. */
  readonly definitions: string;
  /** The rows that the planner expects the statements themselves to change. Null if it was not asked, or gave none. */
  readonly estimate: number | null;
}
