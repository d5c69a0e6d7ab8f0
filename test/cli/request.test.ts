// Tests the HTTP client of `countersign ops`, `mcp` and `login`: kept connections, TLS, proxies and timeouts.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { connect, createServer as createTcpServer } from "node:net";
import { text as readText } from "node:stream/consumers";
import { test } from "node:test";
import tls from "node:tls";
import { callBot } from "../../src/cli/agent/bot-client.ts";
import { useProxyVariables } from "../support/tinyproxy.ts";
import { startTlsApi } from "../support/tls-api.ts";

const post = (url, signal = new AbortController().signal) => callBot(url, { method: "POST", body: '"ü"', signal });

async function listen(t, server) {
  const sockets = [];
  server.on("connection", (socket) => sockets.push(socket.on("error", () => undefined)));
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  return { port: server.address().port, sockets };
}

const echo = () =>
  createServer((request, response) => {
    response.write(`${request.headers.host} ${request.headers["user-agent"]} `);
    request.pipe(response);
  });

/** Whatever name is asked for, the tunnel leads to its port on loopback. */
async function useProxy(t) {
  const tunnels = [];
  const proxy = createServer().on("connect", ({ url }, socket) => {
    tunnels.push(url);
    const target = connect(Number(url.split(":")[1]), "127.0.0.1").on("error", () => socket.destroy());
    socket.write("HTTP/1.1 200 OK\r\n\r\n");
    socket.pipe(target).pipe(socket);
  });
  const address = `http://127.0.0.1:${(await listen(t, proxy)).port}`;
  useProxyVariables(t, { HTTP_PROXY: address, HTTPS_PROXY: address });
  return tunnels;
}

test("calls that follow each other share a connection", async (t) => {
  const { port, sockets } = await listen(t, echo());
  for (const _ of [1, 2])
    assert.equal((await post(`http://127.0.0.1:${port}/mcp`)).text, `127.0.0.1:${port} countersign "ü"`);
  assert.equal(sockets.length, 1);
});

test("a redirect is returned, and not followed", async (t) => {
  const { port } = await listen(
    t,
    createServer((_request, response) => response.writeHead(307, { location: "/elsewhere" }).end()),
  );
  assert.equal((await post(`http://127.0.0.1:${port}/mcp`)).status, 307);
});

test("plain HTTP goes through the proxy's tunnel, with the bot's name", async (t) => {
  const tunnels = await useProxy(t);
  const { port } = await listen(t, echo());
  assert.equal((await post(`http://ops.test:${port}/mcp`)).text, `ops.test:${port} countersign "ü"`);
  assert.deepEqual(tunnels, [`ops.test:${port}`]);
});

test("a certificate must be trusted and have the bot's name, directly and through a proxy", async (t) => {
  const api = await startTlsApi(() => ({ status: 200, body: {} }), ["ops.test"]);
  t.after(() => api.stop());
  const tunnels = await useProxy(t);
  const named = (name) => api.url.replace(/127\.0\.0\.1|localhost/, name);
  for (const url of [api.url, named("ops.test")]) await assert.rejects(post(url), /did not answer \(UNABLE_TO_VERIFY/);

  const usual = tls.getCACertificates();
  t.after(() => tls.setDefaultCACertificates(usual));
  tls.setDefaultCACertificates([api.ca]);
  for (const url of [api.url, named("ops.test")]) assert.equal((await post(url)).status, 200);
  await assert.rejects(post(named("other.test")), /did not answer \(ERR_TLS_CERT_ALTNAME_INVALID/);
  assert.deepEqual([tunnels.length, api.calls.length], [3, 2]);
});

test("a handshake that never ends counts as no connection after ten seconds", async (t) => {
  const silent = createTcpServer();
  const { port } = await listen(t, silent);
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const calling = post(`https://127.0.0.1:${port}/mcp`);
  await once(silent, "connection");
  t.mock.timers.tick(10_000);
  await assert.rejects(calling, /did not answer \(CONNECT_TIMEOUT\)/);
});

test("an answer that is cut off, or not awaited any more, is no answer", async (t) => {
  const stop = new AbortController();
  const server = createServer(({ url }, response) =>
    response.write("{", () => (url === "/cut" ? response.destroy() : stop.abort())),
  );
  const { port } = await listen(t, server);
  await assert.rejects(post(`http://127.0.0.1:${port}/cut`), /did not answer \(ECONNRESET\)/);
  await assert.rejects(post(`http://127.0.0.1:${port}/slow`, stop.signal), /did not answer \(timeout\)/);
});

test("a 401 that comes before a large body is read arrives through a proxy, and the tunnel ends then", async (t) => {
  await useProxy(t);
  const server = createServer(({ headers }, response) => response.writeHead(401).end(headers.connection));
  server.keepAliveTimeout = 0;
  const { port, sockets } = await listen(t, server);

  const request = { method: "POST", body: "x".repeat(8e6), signal: new AbortController().signal };
  const { status, text } = await callBot(`http://ops.test:${port}/mcp`, request);
  assert.deepEqual([status, text], [401, "keep-alive"]);
  if (!sockets[0].closed) await new Promise((resolve) => sockets[0].once("close", resolve));
});

test("an answer that switches the protocol is no answer", async (t) => {
  const answer = "HTTP/1.1 101 Switching Protocols\r\nconnection: upgrade\r\nupgrade: other\r\n\r\n";
  const { port } = await listen(
    t,
    createTcpServer((socket) => socket.once("data", () => socket.write(answer))),
  );
  await assert.rejects(post(`http://127.0.0.1:${port}/mcp`), /did not answer \(no connection\)/);
});

test("the start of an answer without a length is no answer once it is not awaited any more", async (t) => {
  const stop = new AbortController();
  const { port } = await listen(
    t,
    createTcpServer((socket) => socket.once("data", () => socket.write("HTTP/1.1 200 OK\r\n\r\n{"))),
  );
  const read = (answer) => {
    stop.abort();
    return readText(answer);
  };
  await assert.rejects(callBot(`http://127.0.0.1:${port}/mcp`, { signal: stop.signal }, read), /\(timeout\)/);
});
