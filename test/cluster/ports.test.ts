// Tests that nobody else can get a reserved port before its server listens, or while it restarts.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { createServer } from "node:net";
import { test } from "node:test";
import { promisify } from "node:util";
import { freePort, freePorts, reservePort } from "./ports.ts";

test("a server can listen on a reserved port", async () => {
  const server = createServer().listen(await freePort(), "127.0.0.1");
  await once(server, "listening");
  await once(server.close(), "close");
});

test("a reserved port is given to nobody else, in this process or another", async () => {
  const port = await freePort();
  assert.equal(await reservePort(port), false);
  const script = `import { reservePort } from "${import.meta.resolve("./ports.ts")}"; console.log(String(await reservePort(${port})));`;
  const { stdout } = await promisify(execFile)(process.execPath, ["--input-type=module", "--eval", script]);
  assert.equal(stdout, "false\n");
});

test("a port on which something listens is not reserved", async (t) => {
  const server = createServer().listen(0, "127.0.0.1");
  t.after(() => server.close());
  await once(server, "listening");
  const address = server.address();
  assert.ok(typeof address === "object" && address !== null);
  assert.equal(await reservePort(address.port), false);
});

test("reserved ports differ, and lie below those that this machine's kernel gives out", async () => {
  const setting = "/proc/sys/net/ipv4/ip_local_port_range";
  const firstEphemeral = existsSync(setting) ? Number.parseInt(readFileSync(setting, "utf8"), 10) : 49_152;
  const ports = await freePorts(20);
  assert.equal(new Set(ports).size, 20);
  assert.ok(Math.max(...ports) < firstEphemeral, `${setting} begins at ${firstEphemeral}; set it to 32768 60999`);
});
