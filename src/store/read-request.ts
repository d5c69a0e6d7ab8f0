// Reads a request from its row, and from the rows of its steps if it has some.

import { CompiledQuery } from "kysely";
import type { RequestReads } from "../core/ports/store.ts";
import type { Request } from "../core/records/request.ts";
import type { Transaction } from "./backend.ts";
import { type Database, paddedList } from "./dialect.ts";
import type { ReadByKey } from "./gather-reads.ts";
import { type BodyRow, type ListedRow, oneAtATime } from "./large-rows.ts";
import { toRequest } from "./request-body.ts";
import { readRequestRow, selectRequestRows } from "./request-rows.ts";
import { addStepRows, type RowRequest, readFromVersion, readStampIn } from "./request-steps.ts";
import { findVersion, hasVersions } from "./step-versions.ts";

/** Each further try needs another whole write between two queries. */
const maxTries = 10;

const missingSteps = (id: string): Error => new Error(`the stored steps of ${id} do not belong to its row`);

/** Each caller decodes its own row, so that a damaged request fails no other. */
export function requestReader(database: Database, key: Uint8Array, byKey: ReadByKey): RequestReads["get"] {
  const read = byKey(async (ids: readonly string[]) => {
    const rows = await selectRows(database, ids);
    return new Map(rows.map((row) => [row.id, row]));
  });
  return async (id) => {
    const cached = hasVersions(key, id) ? await readFromVersion(database, id, key) : null;
    if (cached !== null) return cached;

    // An id can come from an annotation. PostgreSQL refuses a NUL, which would fail the other reads of that query.
    const row = id.includes("\0") ? null : await read(id);
    return row === null ? null : decodeRow(database, row, key);
  };
}

/** A request may be newer than its listed row. */
export function listDecoder(database: Database, key: Uint8Array): (rows: readonly ListedRow[]) => Promise<Request[]> {
  const readLarge = oneAtATime(async (id) => (await selectRows(database, [id]))[0]);
  const decode = async ({ id, body, secret }: ListedRow): Promise<Request | null> => {
    const row = body === null ? await readLarge(id) : { id, body, secret };
    return row === undefined ? null : decodeRow(database, row, key);
  };

  return async (rows) => {
    const requests: Request[] = [];
    for (const row of rows) {
      const cached = hasVersions(key, row.id) ? await readFromVersion(database, row.id, key) : null;
      const request = cached ?? (await decode(row));
      if (request !== null) requests.push(request);
    }
    return requests;
  };
}

/** Outside a transaction, the request may be written whole between the query for its row and that for its steps. */
async function decodeRow(database: Database, first: BodyRow, key: Uint8Array): Promise<Request | null> {
  let row: BodyRow | undefined = first;
  for (let tries = 1; row !== undefined; tries += 1) {
    const request = await addStepRows(database, toRequest(row, key), key);
    if (request !== null) return request;
    if (tries === maxTries) throw missingSteps(row.id);
    [row] = await selectRows(database, [row.id]);
  }
  return null;
}

async function selectRows(database: Database, ids: readonly string[]): Promise<readonly BodyRow[]> {
  const { places, params } = paddedList(ids);
  const { rows } = await database.executeQuery<BodyRow>(CompiledQuery.raw(selectRequestRows(places), [...params]));
  return rows;
}

export async function readRequestIn(transaction: Transaction, id: string, key: Uint8Array): Promise<Request | null> {
  const cached = hasVersions(key, id) ? findVersion(key, id, await readStampIn(transaction, id)) : undefined;
  if (cached !== undefined) return cached;

  const row = await readRequestRow(transaction, id, key);
  if (row === null) return null;
  const stored: RowRequest = toRequest({ id, body: row.body, secret: row.secret }, key);
  if (stored.hasStepRows !== true) return stored;

  const request = await addStepRows(transaction.database, stored, key);
  if (request === null) throw missingSteps(id);
  return request;
}
