// Tests that `httpPost` reads, fails and times out as `fetch` does.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { createServer as createTcpServer } from "node:net";
import { text } from "node:stream/consumers";
import { test } from "node:test";
import { proxiedFetch } from "../../../src/integrations/https/proxy.ts";
import { httpPost } from "../../../src/integrations/slack/http-post.ts";
import { listening } from "../../support/caller.ts";

for (const [name, client] of Object.entries({ httpPost, fetch: proxiedFetch })) {
  const post = (url, more = {}) => client(url, { method: "POST", redirect: "error", body: '"größer ✅"', ...more });

  test(`${name} sends text and headers, and reads the status, headers and text of a refusal`, async (t) => {
    const server = createServer(async (request, response) => {
      response.writeHead(429, { "Retry-After": "7", "X-Got": `${request.method} ${request.headers.authorization}` });
      response.end(await text(request));
    });
    const response = await post(await listening(t, server), { headers: { Authorization: "Bearer x\r\n" } });
    assert.deepEqual([response.ok, response.status, response.statusText], [false, 429, "Too Many Requests"]);
    assert.deepEqual([response.headers.get("Retry-After"), response.headers.get("missing")], ["7", null]);
    assert.equal(Object.fromEntries(response.headers.entries())["x-got"], "POST Bearer x");
    assert.equal(await response.text(), '"größer ✅"');
  });

  for (const [what, answer] of Object.entries({
    "a redirect": (response) => response.writeHead(307, { location: "/elsewhere" }).end(),
    "a lost connection": (response) => response.destroy(),
  }))
    test(`${name} fails on ${what}, and does not post again`, async (t) => {
      const handler = t.mock.fn((_, response) => answer(response));
      const url = await listening(t, createServer(handler));
      await assert.rejects(post(url));
      assert.equal(handler.mock.callCount(), 1);
    });

  test(`${name} gives the status before the body, whose loss fails only its reader`, async (t) => {
    const server = createServer((_, response) => response.write("{"));
    const response = await post(await listening(t, server), { signal: AbortSignal.timeout(30_000) });
    server.closeAllConnections();
    assert.equal(response.status, 200);
    await assert.rejects(response.text());
  });

  test(`${name} times out on a body that never ends`, async (t) => {
    const server = createServer((_, response) => response.write("{"));
    const url = await listening(t, server);
    await assert.rejects(async () => (await post(url, { signal: AbortSignal.timeout(200) })).text(), {
      name: "TimeoutError",
    });
  });

  test(`${name} ends with its signal while it is still connecting`, async (t) => {
    const server = createTcpServer().listen(0, "127.0.0.1");
    await once(server, "listening");
    const stop = new AbortController();
    const posted = post(`https://127.0.0.1:${server.address().port}`, { signal: stop.signal });
    const [socket] = await once(server, "connection");
    t.after(() => {
      socket.destroy();
      server.close();
    });
    stop.abort(new Error("too late"));
    await assert.rejects(posted, { message: "too late" });
  });
}
