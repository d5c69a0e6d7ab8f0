// Shared helpers for Snowflake statements, and a lookup in the query history.
// The history also lists statements whose handle or result is unavailable.
import { type JsonObject, listAt, textAt } from "../../../core/json/json.ts";
import type { Unknown } from "../../operator.ts";
import { unknown } from "../common/answers.ts";
import type { Ask } from "../common/platform.ts";

export const title = "Snowflake";
export const queryIdForm = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;
export const statementPath = (queryId: string) => `/statements/${encodeURIComponent(queryId)}`;

export interface Account {
  readonly ask: Ask;
  readonly signal: AbortSignal;
}

/** Copies those of the keys that the object has. */
export function pickKeys(from: JsonObject, keys: readonly string[]): JsonObject {
  return Object.fromEntries(Object.entries(from).filter(([key]) => keys.includes(key)));
}

/** The session settings that a handle keeps: reading the history needs a warehouse too. */
export const sessionFields = (from: JsonObject) => pickKeys(from, ["warehouse", "role"]);

export function toBindings(values: readonly string[]): JsonObject {
  return Object.fromEntries(values.map((value, index) => [`${index + 1}`, { type: "TEXT", value }]));
}

export type HistoryLookup = { kind: "found"; queryId: string; status: string } | { kind: "none" } | Unknown;

/** Finds the operator's first matching statement, running or ended. Several statements in one request share a tag. */
export async function findInHistory(
  { ask, signal }: Account,
  session: JsonObject,
  [column, value]: readonly ["query_tag" | "query_id", string],
): Promise<HistoryLookup> {
  const history = "table(snowflake.information_schema.query_history_by_user(result_limit => 10000))";
  const statement = `select query_id, execution_status from ${history} where ${column} = ? order by start_time limit 1`;
  const body = { ...sessionFields(session), statement, bindings: toBindings([value]), timeout: 30 };
  const reply = await ask({ method: "POST", isRead: true, path: "/statements", body, signal });
  const errorPrefix = "Could not read Snowflake's query history.";
  if (reply.kind !== "answer") return unknown(`${errorPrefix} ${reply.says}`);
  if (reply.status !== 200 || !Array.isArray(reply.body.data))
    return unknown(`${errorPrefix} The answer has no result.`);
  const [row] = listAt(reply.body, "data");
  if (row === undefined) return { kind: "none" };
  const queryId = textAt(row, 0);
  return queryIdForm.test(queryId)
    ? { kind: "found", queryId, status: textAt(row, 1) }
    : unknown(`${errorPrefix} The answer has no query id.`);
}
