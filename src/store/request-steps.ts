// Stores the steps of a large running request as small rows, since its own row has megabytes.
// Any other change writes the whole request and deletes these rows. The first row only marks the revision that they follow.
import { isLargePlan } from "../core/records/large-request.ts";
import { isOver, type Request } from "../core/records/request.ts";
import type { Transaction } from "./backend.ts";
import type { Database } from "./dialect.ts";
import type { Encryptor } from "./encryption.ts";
import { findStepChange, type StepChange, toStepChange, withStepChanges } from "./step-change.ts";
import { findVersion, forgetVersions, hasVersions, rememberVersion } from "./step-versions.ts";

/** A request as its own row has it. */
export type RowRequest = Request & { readonly hasStepRows?: true };

/**
 * Returns the request with its steps, or null if it was written whole since its row was read. Only a row with the mark
 * costs a query, so a store that is not yet upgraded can be read.
 */
export async function addStepRows(database: Database, stored: RowRequest, key: Uint8Array): Promise<Request | null> {
  if (stored.hasStepRows !== true) return stored;
  const { hasStepRows: _, ...request } = stored;
  const rows = await readStepRows(database, request.id);

  const changes = rows.map(({ body }) => JSON.parse(body) as StepChange);
  const last = rows.at(-1);
  if (last === undefined || changes[0]?.revision !== request.revision) return null;
  return rememberVersion(key, last.stamp, withStepChanges(request, changes));
}

/** Adds the steps that another replica has recorded to a cached version. Returns null if the request's row must be read. */
export async function readFromVersion(database: Database, id: string, key: Uint8Array): Promise<Request | null> {
  const present = findVersion(key, id, await readStamp(database, id));
  if (present !== undefined || !hasVersions(key, id)) return present ?? null;

  const rows = await readStepRows(database, id);
  const known = rows.findLastIndex(({ stamp }) => findVersion(key, id, stamp) !== undefined);
  const [earlier, last] = [rows[known], rows.at(-1)];
  const version = earlier && findVersion(key, id, earlier.stamp);
  if (version === undefined || last === undefined) return null;

  const changes = rows.slice(known + 1).map(({ body }) => JSON.parse(body) as StepChange);
  return rememberVersion(key, last.stamp, withStepChanges(version, changes));
}

const stepRowsOf = (database: Database, id: string) => database.selectFrom("request_steps").where("request", "=", id);

const readStepRows = (database: Database, id: string) =>
  stepRowsOf(database, id).select(["stamp", "body"]).orderBy("revision").execute();

async function readStamp(database: Database, id: string): Promise<string | null> {
  const row = await stepRowsOf(database, id).select("stamp").orderBy("revision", "desc").limit(1).executeTakeFirst();
  return row?.stamp ?? null;
}

export async function readStampIn({ rows, database }: Transaction, id: string): Promise<string | null> {
  if (rows.get("request_steps", id) === undefined)
    rows.read("request_steps", id, { stamp: await readStamp(database, id) });
  return (rows.get("request_steps", id)?.stamp ?? null) as string | null;
}

/** `before` must be the stored version. Returns false if more than a step has changed. */
export function appendStepRow(transaction: Transaction, before: Request, next: Request, keys: Encryptor): boolean {
  const change = findStepChange(before, next);
  if (change === null) return false;

  const body = JSON.stringify(change);
  const stamp = insertRow(transaction, next, body, keys);
  rememberVersion(keys.key, stamp, withStepChanges(before, [JSON.parse(body) as StepChange]));
  return true;
}

export function deleteStepRows(transaction: Transaction, id: string, key: Uint8Array): void {
  transaction.later({
    sql: "DELETE FROM request_steps WHERE request = ?",
    params: [id],
    writes: `request_steps/${id}`,
  });
  transaction.rows.set("request_steps", id, { stamp: null });
  forgetVersions(key, id);
}

/** Call it when a request is written whole. Returns what to write. */
export function beginStepRows(transaction: Transaction, request: Request, keys: Encryptor): RowRequest {
  const { execution } = request;
  if (execution === null || isOver(request) || !isLargePlan(request.plan)) return request;

  insertRow(transaction, request, JSON.stringify(toStepChange(request, execution, execution.steps)), keys);
  return { ...request, hasStepRows: true };
}

function insertRow(transaction: Transaction, { id, revision }: Request, body: string, { random }: Encryptor): string {
  const stamp = Buffer.from(random(12)).toString("base64url");
  transaction.later({
    sql: "INSERT INTO request_steps (request, revision, stamp, body) VALUES (?, ?, ?, ?)",
    params: [id, revision, stamp, body],
    mustChange: 1,
    writes: `request_steps/${id}`,
  });
  transaction.rows.set("request_steps", id, { stamp });
  return stamp;
}
