// What the catalog tells about DDL that its text does not.

/** It is in the digest, so it holds nothing that changes by itself. Empty lists are left out. */
export type SqlPreview = {
  /** Each as “public.accounts.balance from numeric(9,2) to integer”, with what that can do to its values. */
  readonly typeChanges?: readonly { readonly change: string; readonly loss: string | null }[];
  /** What goes only because of CASCADE, such as “view public.totals”. */
  readonly cascade?: readonly string[];
  /** An earlier statement may change what CASCADE reaches. */
  readonly isCascadeUnsure?: true;
  readonly work?: readonly { readonly table: string; readonly kind: TableWork }[];
};

/** What the server does with all rows of a table. */
export type TableWork = "rewrite" | "may-rewrite" | "scan" | "may-scan";

export const workTexts: Readonly<Record<TableWork, string>> = {
  rewrite: "It rewrites",
  "may-rewrite": "It may rewrite",
  scan: "It scans",
  "may-scan": "It may scan",
};

/** What the text alone can say. */
export const anyCascadedColumn = "any column that CASCADE reaches";

export interface FoundPreview {
  readonly preview: SqlPreview;
  /** As in `SqlStatement`, for what the text does not name. */
  readonly lostData: readonly string[];
  /** The strongest for each table that exists, strongest first. `effect` is as in `SqlLock`. */
  readonly locks: readonly { readonly table: string; readonly effect: string; readonly stops: boolean }[];
  /** Of the tables in `work`, such as “12 GB”. */
  readonly sizes: readonly { readonly table: string; readonly size: string }[];
}
