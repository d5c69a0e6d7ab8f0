// Types for the output of SQL: the rows as a database returned them, and the tables that are stored and shown.

export type SqlRow = readonly (string | null)[];

/** Not redacted, so they must never be stored, logged or shown. Each value is the server's own text. */
export interface SqlRows {
  readonly columns: readonly {
    readonly name: string;
    readonly typeOid: number;
    /** The columns such as `password` that it is made from. */
    readonly sources?: readonly string[];
    /** The keys such as `smtp_password` whose values it may hold, by the statement's conditions. */
    readonly keys?: readonly string[];
    /** Each row has its own key beside the value. That says more than `keys`, which may be patterns. */
    readonly hasOwnKeys?: boolean;
    /** It is a column of a table that the entry lists under `tablesWithoutSecrets`. */
    readonly isWithoutSecrets?: boolean;
  }[];
  readonly rows: readonly SqlRow[];
  /** The limit for which rows are missing. */
  readonly cutBy: "rows" | "bytes" | null;
  /** The session's, if it is known. */
  readonly timeZone?: string;
  /** A sentence that says what to do about missing rows. */
  readonly narrow?: string;
}

/** The first row has the headings. */
export type TablePage = readonly (readonly string[])[];

/** Redacted, and laid out when it is saved, so that showing it needs none of that code. */
export interface SavedTable {
  /** Only the first rows have pages. */
  readonly pages: readonly TablePage[];
  /** Its one column is shown as lines of a fixed-width font. */
  readonly isPlan?: true;
  /** Why rows are missing from the file too. */
  readonly warning?: string;
  readonly notes: readonly string[];
  /** In base64. Absent where the first page has all of it. */
  readonly gzippedCsv?: string;
  /** In its place, where the requester asked for JSON. */
  readonly gzippedJsonLines?: string;
}
