// Tests that the HTTP servers of a test process keep idle connections open.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { test } from "node:test";

/** The time-out of the server's connection after its first answer. */
async function idleTimeoutOf(t, options) {
  const server = createServer(options, (_, response) => response.end()).listen(0, "127.0.0.1");
  t.after(() => server.close().closeAllConnections());
  await once(server, "listening");
  const connected = once(server, "connection");
  await (await fetch(`http://127.0.0.1:${server.address().port}`)).text();
  const [socket] = await connected;
  return socket.timeout ?? 0;
}

test("a server in a test process does not end an idle connection", async (t) => {
  assert.equal(await idleTimeoutOf(t, {}), 0);
});

test("a server that sets its own time-out keeps it", async (t) => {
  assert.ok((await idleTimeoutOf(t, { keepAliveTimeout: 60_000 })) >= 60_000);
});
