// Submits a Snowflake statement once, however often the answer is lost.
import { createHash } from "node:crypto";
import { type JsonObject, listAt, numberAt, textAt } from "../../../core/json/json.ts";
import type { ApplyCall, Refused, Unknown } from "../../operator.ts";
import { noRunId, type Started, started, unconfirmedStart } from "../common/answers.ts";
import { type Account, findInHistory, pickKeys, queryIdForm, sessionFields, title, toBindings } from "./statements.ts";

export async function start(
  account: Account,
  spec: JsonObject,
  { key, isRepeat }: ApplyCall,
): Promise<Started | Refused | Unknown> {
  const tag = `countersign:${key}`;
  if (isRepeat) {
    // `retry=true` is documented to hold back only a statement that has succeeded, not one that runs or failed half-way.
    const earlier = await findInHistory(account, spec, ["query_tag", tag]);
    if (earlier.kind === "unknown") return earlier;
    if (earlier.kind === "found") return started({ ...sessionFields(spec), queryId: earlier.queryId });
    return unconfirmedStart(title, `the statement with the query tag ${tag}`, []);
  }
  const query = { requestId: deriveRequestId(key), async: "true" };
  const { ask, signal } = account;
  const reply = await ask({ method: "POST", path: "/statements", query, body: buildBody(spec, tag), signal });
  const queryId = textAt(reply.body, "statementHandle");
  // A statement that failed or timed out has run, and may have changed data.
  const hasRun = reply.kind === "answer" || reply.status === 408 || reply.status === 422;
  if (hasRun && queryIdForm.test(queryId)) return started({ ...sessionFields(spec), queryId });
  return reply.kind === "answer" || reply.status === 408 ? noRunId(title) : reply;
}

function buildBody(spec: JsonObject, tag: string): JsonObject {
  const values = listAt(spec, "bindings").map((value) => textAt(value));
  return {
    ...pickKeys(spec, ["statement", "warehouse", "database", "schema", "role"]),
    ...(spec.timeoutSeconds !== undefined && { timeout: spec.timeoutSeconds }),
    ...(values.length > 0 && { bindings: toBindings(values) }),
    parameters: { query_tag: tag, multi_statement_count: `${numberAt(spec, 1, "statementCount")}` },
  };
}

/** Derives a version 8 UUID (RFC 9562) from the key. */
function deriveRequestId(key: string): string {
  const hex = createHash("sha256").update(`countersign:${key}`).digest("hex");
  return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-8${hex.slice(13, 16)}-a${hex.slice(17, 20)}-${hex.slice(20, 32)}`;
}
