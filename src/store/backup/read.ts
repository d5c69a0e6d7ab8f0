// Reads a backup as a stream, and checks its version, the shape of each row and its checksum.
import { createHash } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import { isJsonObject, type Json, type JsonObject, listAt, numberAt, textAt } from "../../core/json/json.ts";
import { migrations } from "../migrations/index.ts";
import type { SqlValue } from "../worker-messages.ts";
import { type Backup, BackupRefused, damagedBackup, formatVersion, type Header, type Item } from "./format.ts";
import { type Schema, schemaAfter, type TableShape } from "./schema.ts";
import { truncatedBackup, unpack } from "./unpack.ts";

/** Reads only the header at once. Throws `BackupRefused`, and so do the items. */
export async function readBackup(bytes: AsyncIterable<Uint8Array>): Promise<Backup> {
  const values = readValues(bytes);
  try {
    const { value: first } = await values.next();
    if (!isJsonObject(first)) throw truncatedBackup();
    const schema = parseSchema(first);
    return { header: parseHeader(first), schema, items: readItems(values, schema) };
  } catch (error) {
    await values.return(null);
    throw error;
  }
}

/** Yields each parsed line except the checksum. */
async function* readValues(bytes: AsyncIterable<Uint8Array>): AsyncGenerator<Json, null> {
  const hash = createHash("sha256");
  let hasEnded = false;
  for await (const lines of unpack(bytes))
    for (const line of lines) {
      if (hasEnded) throw damagedBackup("it goes on after its end.");
      hasEnded = line.startsWith('{"sha256":');
      if (hasEnded && textAt(parse(line), "sha256") !== hash.digest("hex"))
        throw damagedBackup("its checksum differs.");
      if (hasEnded) continue;
      hash.update(`${line}\n`);
      yield parse(line);
    }
  if (!hasEnded) throw truncatedBackup();
  return null;
}

function parse(line: string): Json {
  try {
    return JSON.parse(line) as Json;
  } catch {
    throw damagedBackup("a line is not JSON.");
  }
}

function parseSchema(first: JsonObject): Schema {
  const names = listAt(first, "migrations").map(String);
  const knownNames = migrations.map(({ name }) => name);
  if (numberAt(first, 0, "formatVersion") > formatVersion || names.some((name) => !knownNames.includes(name)))
    throw new BackupRefused(
      `The backup is of a newer version: Countersign ${parseProgram(first)} wrote it.`,
      "Use that version, or a later one.",
    );
  if (names.length === 0 || !isDeepStrictEqual(names, knownNames.slice(0, names.length)))
    throw damagedBackup("it does not name the version of its tables.");
  return schemaAfter(names);
}

/** The version is printed, so other characters are removed. */
const parseProgram = (first: JsonObject): string =>
  textAt(first, "program")
    .replace(/[^\w.+-]/g, "")
    .slice(0, 60);

function parseHeader(first: JsonObject): Header {
  const [takenAt, entries] = [numberAt(first, Number.NaN, "takenAt"), numberAt(first, Number.NaN, "entries")];
  if (Number.isNaN(new Date(takenAt).getTime()) || !Number.isSafeInteger(entries))
    throw damagedBackup("its header is incomplete.");
  return {
    program: parseProgram(first),
    takenAt,
    entries,
    head: textAt(first, "head"),
    key: textAt(first, "key"),
    checkpoint: textAt(first, "checkpoint"),
  };
}

/** Names of tables and columns come from the program's own migrations, never from the file. */
async function* readItems(values: AsyncIterable<Json>, { tables }: Schema): AsyncGenerator<Item> {
  let table: TableShape | undefined;
  for await (const value of values) {
    if (Array.isArray(value) && table !== undefined) yield { kind: "row", table, row: parseRow(table, value) };
    else if (textAt(value, "checkpoint") !== "") yield { kind: "checkpoint", note: textAt(value, "checkpoint") };
    else {
      table = tables.find(({ name, columns }) => isDeepStrictEqual(value, { table: name, columns }));
      if (table === undefined) throw damagedBackup("it has a table that its version does not have.");
    }
  }
}

function parseRow({ name, columns }: TableShape, values: readonly Json[]): Record<string, SqlValue> {
  const badRow = () => damagedBackup(`a row does not fit the table ${name}.`);
  if (values.length !== columns.length) throw badRow();
  const row: Record<string, SqlValue> = {};
  for (const [index, column] of columns.entries()) {
    const value = values[index];
    if (value !== null && typeof value !== "string" && typeof value !== "number") throw badRow();
    row[column] = value;
  }
  return row;
}
