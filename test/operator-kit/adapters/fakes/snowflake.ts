// A fake Snowflake account after the SQL API docs. `retry=true` deduplicates only a statement that succeeded.
import { createHash, generateKeyPairSync, verify } from "node:crypto";
import { type JsonObject, textAt } from "../../../../src/core/json/json.ts";
import type { ApiAnswer, ApiCall } from "../../../support/tls-api.ts";
import { addRun, bearerOf, bodyOf, guidOf, hour, isActive, ok, type Run, secret } from "./fake.ts";

export const { publicKey, privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
const fingerprint = createHash("sha256")
  .update(publicKey.export({ type: "spki", format: "der" }))
  .digest("base64");
const no = (status: number, code: string, message: string, more = {}) => ({ status, body: { code, message, ...more } });
const done = { code: "090001", sqlState: "00000", message: "Statement executed successfully." };

function isSignedIn(call: ApiCall, now: number): boolean {
  const type = call.headers["x-snowflake-authorization-token-type"];
  if (type === "PROGRAMMATIC_ACCESS_TOKEN") return bearerOf(call) === secret;
  const [head, claims = "", signature = ""] = bearerOf(call).split(".");
  if (type !== "KEYPAIR_JWT") return false;
  if (!verify("sha256", Buffer.from(`${head}.${claims}`), publicKey, Buffer.from(signature, "base64url"))) return false;
  const { iss, sub, iat, exp } = JSON.parse(Buffer.from(claims, "base64url").toString());
  const isValid = now < Math.min(exp * 1_000, iat * 1_000 + hour);
  return isValid && sub === "XY12345.OPERATOR" && iss === `${sub}.SHA256:${fingerprint}`;
}

export function fakeSnowflake(now: () => number) {
  const runs: Run[] = [];

  function history(body: JsonObject): ApiAnswer {
    const value = textAt(body, "bindings", "1", "value");
    const isByTag = textAt(body, "statement").includes("query_tag = ?");
    const found = runs.filter((run) => (isByTag ? textAt(run.asked, "parameters", "query_tag") : run.id) === value);
    const statusOf = (run: Run) =>
      isActive(run) ? "RUNNING" : run.phase === "succeeded" ? "SUCCESS" : "FAILED_WITH_ERROR";
    return ok({ ...done, statementHandle: guidOf(0), data: found.slice(0, 1).map((run) => [run.id, statusOf(run)]) });
  }

  function submit(call: ApiCall): ApiAnswer {
    const body = bodyOf(call);
    if (textAt(body, "statement").includes("information_schema.query_history_by_user(")) return history(body);
    const requestId = call.query.get("requestId") ?? crypto.randomUUID();
    if (!/^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/.test(requestId) || call.query.get("async") !== "true")
      return no(400, "390142", "Incoming request does not contain a valid payload.");
    const earlier = runs.find((run) => run.asked.requestId === requestId && run.phase === "succeeded");
    if (earlier !== undefined && call.query.get("retry") === "true") return shown(earlier, earlier.id);
    const run = addRun(runs, guidOf((runs.length + 1) * 100), now(), { ...body, requestId });
    const [actual, desired] = [countOf(run), Number(textAt(body, "parameters", "multi_statement_count") || 1)];
    if (actual !== desired) {
      run.phase = "failed";
      run.error = `Actual statement count ${actual} did not match the desired statement count ${desired}.`;
    }
    return shown(run, run.id);
  }

  function answer(call: ApiCall): ApiAnswer {
    if (call.headers["user-agent"] === undefined || call.headers.accept === undefined)
      return no(400, "391903", "Invalid or empty User-Agent or Accept header.");
    if (!isSignedIn(call, now())) return no(401, "390144", "JWT token is invalid.");
    if (call.path === "/api/v2/statements") return submit(call);
    const [statementHandle = "", verb] = call.path.replace("/api/v2/statements/", "").split("/");
    const run = runs.find((one) => one.id === statementHandle || partsOf(one).includes(statementHandle));
    if (run === undefined || (verb === "cancel" && !isActive(run)))
      return no(422, "000709", `Statement ${statementHandle} not found`, { sqlState: "02000", statementHandle });
    if (verb !== "cancel") return shown(run, statementHandle);
    run.phase = "cancelling";
    return no(200, "000604", "SQL execution canceled", { sqlState: "57014", statementHandle });
  }
  return { runs, answer };
}

const countOf = (run: Run) => textAt(run.asked, "statement").split(";").length;
const partsOf = (run: Run) =>
  countOf(run) === 1 ? [] : Array.from({ length: countOf(run) }, (_, index) => `${run.id.slice(0, -2)}0${index + 1}`);

function shown(run: Run, statementHandle: string): ApiAnswer {
  if (isActive(run)) return no(202, "333334", "Asynchronous execution in progress.", { statementHandle });
  if (run.phase === "cancelled")
    return no(422, "000604", "SQL execution canceled", { sqlState: "57014", statementHandle });
  if (run.phase === "failed") return no(422, "002003", run.error, { sqlState: "42S02", statementHandle });
  if (statementHandle === run.id && countOf(run) > 1)
    return ok({
      ...done,
      statementHandle,
      statementHandles: partsOf(run),
      data: [["Multiple statements executed successfully."]],
    });
  const rowType = ["file", "status", "rows_loaded", "errors_seen", "first_error"].map((name) => ({ name }));
  const row = run.phase === "succeeded" ? ["LOADED", "1200", "0", null] : ["PARTIALLY_LOADED", "1200", "3", run.error];
  const resultSetMetaData = { numRows: 1, format: "jsonv2", rowType, partitionInfo: [{ rowCount: 1 }] };
  return ok({
    ...done,
    statementHandle,
    resultSetMetaData,
    data: [["a.csv", ...row]],
    stats: { numRowsInserted: 1200 },
  });
}
