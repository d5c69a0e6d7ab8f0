// Reads and writes the rows of requests in a transaction, through its row cache.
// These are plain SQL: every step of a request passes here, and compiling a query costs more than running it.
import type { Transaction } from "./backend.ts";
import { paddedList } from "./dialect.ts";
import { hasVersions } from "./step-versions.ts";
import type { RequestRow } from "./tables.ts";
import type { Statement } from "./worker-messages.ts";

export type CachedRequestRow = Pick<RequestRow, "revision" | "body" | "secret">;

/** If `secret` is left out, the stored value stays. */
export type NextRequestRow = Omit<RequestRow, "secret" | "pruned"> & Partial<Pick<RequestRow, "secret">>;

/** This many requests of waiting transactions are read together with the requested one. */
const maxReadAhead = 15;

export const selectRequestRows = (places: string, more = ""): string =>
  `SELECT id, revision, body, secret${more} FROM requests WHERE id IN ${places} AND pruned IS NULL`;

/** Every step of a request also asks for the halt, so it is read in the same statement. */
const withHalt = ", (SELECT value FROM settings WHERE name = 'halted') AS halted";

export async function readRequestRow(
  transaction: Transaction,
  id: string,
  key: Uint8Array,
): Promise<CachedRequestRow | null> {
  if (transaction.rows.get("requests", id) === undefined) await readAhead(transaction, id, key);
  return transaction.rows.get("requests", id) as CachedRequestRow | null;
}

/** Transactions that find all their rows here make no round trip, so the last of many votes need not wait for each other one. */
async function readAhead(transaction: Transaction, id: string, key: Uint8Array): Promise<void> {
  const { rows } = transaction;
  // The steps of a large running request do not need its row.
  const isUnread = (request: string): boolean =>
    rows.get("requests", request) === undefined && !hasVersions(key, request);
  const expected = transaction.expectedReads().filter(({ request }) => isUnread(request));
  const ids = [...new Set([id, ...expected.map(({ request }) => request)])].slice(0, maxReadAhead + 1);
  const deliveryKeys = expected.flatMap(({ deliveryKey }) => deliveryKey ?? []).slice(0, maxReadAhead + 1);

  const requests = paddedList(ids);
  const marks = countMarksColumn(deliveryKeys);
  const sql = selectRequestRows(requests.places, `${withHalt}${marks.sql}`);
  const { rows: found } = await transaction.ask({ sql, params: [...marks.params, ...requests.params] });

  for (const one of ids) rows.read("requests", one, found.find((row) => row.id === one) ?? null);

  const [first] = found;
  if (first === undefined) return;
  const { halted = null } = first;
  rows.read("settings", "halted", halted === null ? null : { value: halted });
  if (Number(first.marks) === 0) for (const mark of deliveryKeys) rows.read("seen", mark, null);
}

/** A repeated delivery is rare, so it is enough to know that none of the keys is marked. */
function countMarksColumn(keys: readonly string[]): Statement {
  if (keys.length === 0) return { sql: "", params: [] };
  const { places, params } = paddedList(keys);
  return { sql: `, (SELECT COUNT(*) FROM seen WHERE key IN ${places}) AS marks`, params };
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
  // The encrypted plan is most of a row, and few steps change it.
  const newSecret = secret === before.secret ? [] : [secret];
  transaction.later({
    sql: `UPDATE requests SET state = ?, requester = ?, card_channel = ?, card_ts = ?, asked_channel = ?, asked_ts = ?,
      revision = ?, body = ?${newSecret.length > 0 ? ", secret = ?" : ""} WHERE id = ? AND revision = ?`,
    params: [...changingColumns(row), ...newSecret, id, before.revision],
    mustChange: 1,
    writes: `requests/${id}`,
  });
  transaction.rows.set("requests", id, { revision, body, secret });
}

function changingColumns(row: NextRequestRow): readonly (string | number | null)[] {
  const { state, requester, card_channel, card_ts, asked_channel, asked_ts, revision, body } = row;
  return [state, requester, card_channel, card_ts, asked_channel, asked_ts, revision, body];
}
