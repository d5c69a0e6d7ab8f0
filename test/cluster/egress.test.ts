// The proxy of the test bed connects to 127.0.0.1 and to nothing else.
import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { type AddressInfo, connect, createServer, type NetConnectOpts } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { test } from "node:test";
import { allowedPort, startEgressProxy } from "./egress.ts";

test("only a port of 127.0.0.1 or localhost may be dialled", () => {
  assert.deepEqual(["127.0.0.1:443", "localhost:65535"].map(allowedPort), [443, 65_535]);
  const others = ["192.0.2.1:443", "127.0.0.2:443", "127.0.0.1.example:443", "a.localhost:443", "[2001:db8::1]:443"];
  for (const target of [...others, "127.0.0.1", "127.0.0.1:0", "127.0.0.1:65536", ""])
    assert.equal(allowedPort(target), null, target);
});

test("on its socket and on its port, the proxy tunnels to 127.0.0.1, and refuses and logs another address", async (t) => {
  const directory = mkdtempSync(join(tmpdir(), "egress-"));
  const file = (...path: readonly string[]): string => join(directory, ...path);
  mkdirSync(file("logs"));
  const proxy = await startEgressProxy({ file });
  const server = createServer((socket) => socket.end("hello")).listen(0, "127.0.0.1");
  await once(server, "listening");
  t.after(async () => {
    server.close();
    await proxy.stop();
    rmSync(directory, { recursive: true });
  });
  const { port } = server.address() as AddressInfo;
  const ask = (entrance: NetConnectOpts, host: string): Promise<string> => {
    const socket = connect(entrance);
    socket.write(`CONNECT ${host}:${port} HTTP/1.1\r\nHost: ${host}\r\n\r\n`);
    return text(socket);
  };
  const proxyPort = Number(new URL(proxy.variables.HTTPS_PROXY).port);
  for (const entrance of [{ path: file("egress.sock") }, { host: "127.0.0.1", port: proxyPort }]) {
    assert.equal(await ask(entrance, "127.0.0.1"), "HTTP/1.1 200 OK\r\n\r\nhello");
    assert.match(await ask(entrance, "127.0.0.2"), /^HTTP\/1\.1 403 /);
  }
  assert.equal(readFileSync(file("logs", "egress.log"), "utf8"), `refused 127.0.0.2:${port}\n`.repeat(2));
});
