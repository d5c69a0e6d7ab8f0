// Tests which errors of the planner refuse a statement, and which only leave it without an estimate.
import assert from "node:assert/strict";
import { test } from "node:test";
import { estimateRows } from "../../../../src/integrations/postgres/inspect/explain.ts";
import { QueryError } from "../../../../src/integrations/postgres/query-error.ts";
import { scriptedConnector } from "../scripted-connector.ts";

const text = "UPDATE orders SET total = 'many'";
const sent = `/* countersign r-4k7m2qx */ EXPLAIN (FORMAT JSON) ${text}`;

function estimateFailing(error) {
  const { session } = scriptedConnector([[/EXPLAIN/, error]]);
  return estimateRows(session, { text, login: "write", requestId: "r-4k7m2qx" }, [{ text, line: 1, parameters: [] }]);
}

function serverError(sqlState, word) {
  const position = word && String(sent.indexOf(word) + 1);
  return new QueryError("server", { sqlState, serverMessage: { message: "the server's own words", position } });
}

test("a missing right is refused as that, and not as a mistake in the text", async () => {
  const { code, message } = await estimateFailing(serverError("42501"));
  assert.deepEqual(
    [code, message],
    ["target-refuses", "The bot's write login lacks a right for the statement at line 1."],
  );
});

test("a wrong name is refused with its place", async () => {
  const refusal = await estimateFailing(serverError("42703", "total"));
  assert.deepEqual(
    [refusal?.code, refusal?.message],
    ["sql-invalid", "There is no such column: line 1, column 19 (SQLSTATE 42703)."],
  );
});

test("a literal of the wrong type is refused with its place", async () => {
  const refusal = await estimateFailing(serverError("22P02", "'many'"));
  assert.deepEqual(
    [refusal?.code, refusal?.message],
    ["sql-invalid", "The value does not fit its type: line 1, column 27 (SQLSTATE 22P02)."],
  );
});

test("an error that may come from data or from load refuses nothing", async () => {
  for (const error of [serverError("22012"), serverError("55P03"), new QueryError("timeout")])
    assert.equal(await estimateFailing(error), null, error.message);
});

test("a fault of the bot is thrown as it is", async () => {
  const fault = new Error("a fault");
  await assert.rejects(estimateFailing(fault), fault);
});
