// Reads and writes the tables that hold one JSON document for each id.

import type { Transaction } from "./backend.ts";
import { padToPowerOfTwo } from "./dialect.ts";
import { type ReadByKey, readEach } from "./gather-reads.ts";
import { deleteRow, putRow, type Source } from "./rows.ts";
import { type DocumentRow, tables } from "./tables.ts";

interface DocumentReads<T> {
  get(id: string): Promise<T | null>;
  /** Ordered by id. */
  all(): Promise<readonly T[]>;
}

interface DocumentWrites<T> extends DocumentReads<T> {
  /** Replaces the document with the same id. */
  put(document: T): Promise<void>;
  remove(id: string): Promise<void>;
}

/** Turns a document into its row's body, and back. */
export interface BodyFormat<T> {
  write(document: T): string;
  read(row: DocumentRow): T;
}

const plainJson = <T>(): BodyFormat<T> => ({ write: JSON.stringify, read: ({ body }) => JSON.parse(body) as T });

type Declared = typeof tables;
type PlainTable = {
  [Name in keyof Declared]: Declared[Name] extends { hasDocuments: true } ? Name : never;
}[keyof Declared];
type DocumentTable = PlainTable | "timed_changes" | "timed_edits";

export function documentReads<T>(
  source: Source,
  table: DocumentTable,
  { read }: BodyFormat<T> = plainJson(),
  byKey: ReadByKey = readEach,
): DocumentReads<T> {
  const rows = () => source.database.selectFrom(table).select(["id", "body"]);
  const rowOf = byKey(async (ids: readonly string[]) => {
    const found = await rows().where("id", "in", padToPowerOfTwo(ids)).execute();
    return new Map(found.map((row) => [row.id, row]));
  });
  return {
    async get(id) {
      const row = await rowOf(id);
      return row === null ? null : read(row);
    },
    all: async () => (await rows().orderBy("id").execute()).map(read),
  };
}

export function documentWrites<T extends { readonly id: string }>(
  transaction: Transaction,
  table: DocumentTable,
  format: BodyFormat<T> = plainJson(),
): DocumentWrites<T> {
  return {
    ...documentReads(transaction, table, format),
    put: async (document) => putRow(transaction, table, { id: document.id, body: format.write(document) }),
    remove: async (id) => deleteRow(transaction, table, "id", id),
  };
}

type CamelCase<Name> = Name extends `${infer First}_${infer Rest}` ? `${First}${Capitalize<CamelCase<Rest>>}` : Name;
type DocumentOf<Name extends PlainTable> = NonNullable<Declared[Name]["document"]>;
type PlainReads = { [Name in PlainTable as CamelCase<Name>]: DocumentReads<DocumentOf<Name>> };
type PlainWrites = { [Name in PlainTable as CamelCase<Name>]: DocumentWrites<DocumentOf<Name>> };

const plainTables = Object.entries(tables)
  .filter(([, table]) => "hasDocuments" in table)
  .map(([name]) => ({
    name: name as PlainTable,
    member: name.replace(/_(.)/g, (_, first: string) => first.toUpperCase()),
  }));

/** The store's members for the tables that are declared with `documents`. */
export const plainReads = (source: Source, byKey: ReadByKey): PlainReads =>
  Object.fromEntries(
    plainTables.map(({ name, member }) => [member, documentReads(source, name, plainJson(), byKey)]),
  ) as PlainReads;

export const plainWrites = (transaction: Transaction): PlainWrites =>
  Object.fromEntries(plainTables.map(({ name, member }) => [member, documentWrites(transaction, name)])) as PlainWrites;
