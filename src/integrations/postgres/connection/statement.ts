// Sends one statement by the extended protocol, and collects its rows as text up to their limits.
// The methods `handle…` are those that the client of `pg` calls on a query.

import type pg from "pg";
import { mebibyte } from "../../../core/files/read-limited.ts";
import type { QueryOptions, QueryResult } from "../port.ts";
import type { QueryError } from "../query-error.ts";
import { toQueryError } from "./client.ts";

/** `cut`: the server is still sending rows that nobody wants. */
export type StatementEnd = "done" | "cut" | QueryError;

export class Statement implements pg.Submittable {
  readonly onNotice: QueryOptions["onNotice"];
  readonly #text: string;
  readonly #options: Required<Omit<QueryOptions, "withinMs" | "onNotice">>;
  readonly #end = Promise.withResolvers<StatementEnd>();
  readonly #rows: QueryResult["rows"][number][] = [];
  #columns: QueryResult["columns"] = [];
  #tag = "";
  #bytes = 0;
  #cutBy: QueryResult["cutBy"] = null;

  constructor(text: string, options: QueryOptions) {
    // The protocol ends a text at this character, and would read the rest as something else.
    if (text.includes("\0")) throw new Error("a statement holds a zero byte");
    const { values = [], maxRows = 10_000, maxBytes = 4 * mebibyte, beyondLimit = "fail" } = options;
    this.onNotice = options.onNotice;
    this.#text = text;
    this.#options = { values, maxRows, maxBytes, beyondLimit };
  }

  get ended(): Promise<StatementEnd> {
    return this.#end.promise;
  }

  get result(): QueryResult {
    return { columns: this.#columns, rows: this.#rows, tag: this.#tag, cutBy: this.#cutBy };
  }

  submit(connection: pg.Connection): void {
    const { values, maxRows, beyondLimit } = this.#options;
    connection.stream.cork();
    // The server infers each type (0), but can't for a `$n` that the text skips. That one is a NULL of type text (25).
    const types = values.map((value) => (value === undefined ? "25" : "0"));
    connection.parse({ name: "", text: this.#text, types }, true);
    connection.bind({ values: values.map((value) => value ?? null) }, true);
    connection.describe({ type: "P" }, true);
    // One more row shows that the result goes on. Zero means all.
    connection.execute({ rows: String(beyondLimit === "skip" ? 0 : maxRows + 1) }, true);
    connection.sync();
    connection.stream.uncork();
  }

  takesRow(bytes: number): boolean {
    const { maxRows, maxBytes, beyondLimit } = this.#options;
    this.#bytes += bytes;
    if (this.#rows.length >= maxRows) this.#cutBy ??= "rows";
    if (this.#bytes > maxBytes) this.#cutBy ??= "bytes";
    if (this.#cutBy === "bytes" && beyondLimit !== "skip") this.#end.resolve("cut");
    return this.#cutBy === null;
  }

  fail(error: QueryError): void {
    this.#end.resolve(error);
  }

  handleRowDescription({ fields }: { readonly fields: readonly pg.FieldDef[] }): void {
    this.#columns = fields.map(({ name, dataTypeID: typeOid, tableID: tableOid }) =>
      tableOid === 0 ? { name, typeOid } : { name, typeOid, tableOid },
    );
  }

  handleDataRow({ fields }: { readonly fields: readonly (string | null)[] }): void {
    this.#rows.push(fields);
  }

  handleCommandComplete({ text }: { readonly text: string }): void {
    this.#tag = text;
  }

  handlePortalSuspended(): void {}

  handleEmptyQuery(): void {}

  handleError(error: unknown): void {
    this.fail(toQueryError(error));
  }

  handleReadyForQuery(): void {
    this.#end.resolve("done");
  }
}
