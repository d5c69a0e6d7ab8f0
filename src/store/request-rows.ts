// Reads and writes the rows of requests in a transaction, through its row cache.
// These are plain SQL: every step of a request passes here, and compiling a query costs more than running it.
import type { Transaction } from "./backend.ts";
import { paddedList } from "./dialect.ts";
import type { RequestRow } from "./tables.ts";

export type CachedRequestRow = Pick<RequestRow, "revision" | "body" | "secret">;

/** If `secret` is left out, the stored value stays. */
export type NextRequestRow = Omit<RequestRow, "secret" | "pruned"> & Partial<Pick<RequestRow, "secret">>;

/** This many requests of waiting transactions are read together with the requested one. */
const maxReadAhead = 15;

export const selectRequestRows = (places: string, more = ""): string =>
  `SELECT id, revision, body, secret${more} FROM requests WHERE id IN ${places} AND pruned IS NULL`;

/** Every step of a request also asks for the halt, so it is read in the same statement. */
const withHalt = ", (SELECT value FROM settings WHERE name = 'halted') AS halted";

export async function readRequestRow(transaction: Transaction, id: string): Promise<CachedRequestRow | null> {
  const { rows } = transaction;
  if (rows.get("requests", id) === undefined) {
    const ahead = transaction.waitingRequests().filter((other) => rows.get("requests", other) === undefined);
    const { places, params } = paddedList([...new Set([id, ...ahead])].slice(0, maxReadAhead + 1));
    const sql = selectRequestRows(places, withHalt);
    const found = new Map((await transaction.ask({ sql, params })).rows.map((row) => [row.id, row]));
    for (const param of params) rows.read("requests", param, found.get(param) ?? null);
    for (const { halted = null } of found.values())
      rows.read("settings", "halted", halted === null ? null : { value: halted });
  }
  return rows.get("requests", id) as CachedRequestRow | null;
}

export async function insertRequestRow(transaction: Transaction, row: NextRequestRow): Promise<void> {
  const { id, revision, body, secret = null } = row;
  await transaction.ask({
    sql: `INSERT INTO requests (state, requester, card_channel, card_ts, asked_channel, asked_ts, revision, body, secret,
      id, created_at) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)`,
    params: [...changingColumns(row), secret, id, row.created_at],
  });
  transaction.rows.set("requests", id, { revision, body, secret });
}

/** `before` is the row as the transaction sees it, so the update can't miss and needs no answer. */
export function updateRequestRow(transaction: Transaction, before: CachedRequestRow, row: NextRequestRow): void {
  const { id, revision, body, secret = before.secret } = row;
  transaction.later({
    sql: `UPDATE requests SET state = ?, requester = ?, card_channel = ?, card_ts = ?, asked_channel = ?, asked_ts = ?,
      revision = ?, body = ?, secret = ? WHERE id = ? AND revision = ?`,
    params: [...changingColumns(row), secret, id, before.revision],
    mustChange: 1,
    writes: `requests/${id}`,
  });
  transaction.rows.set("requests", id, { revision, body, secret });
}

function changingColumns(row: NextRequestRow): readonly (string | number | null)[] {
  const { state, requester, card_channel, card_ts, asked_channel, asked_ts, revision, body } = row;
  return [state, requester, card_channel, card_ts, asked_channel, asked_ts, revision, body];
}
