// Tests what the bot concludes when it asks a server whether a transaction committed.
import assert from "node:assert/strict";
import { test } from "node:test";
import { QueryError } from "../../../../src/integrations/postgres/query-error.ts";
import { findTransaction } from "../../../../src/integrations/postgres/write/outcome.ts";
import { scriptedServer, serverRun } from "./scripted-server.ts";

const ask = ({ connector }) => findTransaction(connector, { ...serverRun, id: "812" }, "r-1");

test("the server that gave out the id tells whether its transaction committed", async () => {
  for (const [status, expected] of [
    ["committed", { kind: "committed" }],
    ["aborted", { kind: "aborted" }],
    ["in progress", { kind: "ask-again", why: "It is still in progress." }],
    [null, { kind: "unknown", why: "The server no longer knows that transaction." }],
  ])
    assert.deepEqual(await ask(scriptedServer({ status })), expected);
});

test("after a restart the outcome is unknown, even if the server says committed", async () => {
  assert.deepEqual(await ask(scriptedServer({ startedAt: "1767229200.5", status: "committed" })), {
    kind: "unknown",
    why: "The server has been restarted or replaced since, so another transaction may have its id.",
  });
});

test("a question whose connection is lost is asked again", async () => {
  const server = scriptedServer({}, (text) => {
    if (text.includes("pg_xact_status")) throw new QueryError("lost");
  });
  assert.deepEqual(await ask(server), {
    kind: "ask-again",
    why: "When asked, the connection to the database was lost.",
  });
});
