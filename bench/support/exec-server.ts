// Answers each WebSocket as `pods/exec` does, with as many bytes of output as its path says, in messages of 32 KiB.
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { WebSocketServer } from "ws";
import { issue, newAuthority, validAround } from "../../test/cluster/certificates.ts";

const payload = Buffer.alloc(32 * 1024, "migrated row 1234567 of 1000000\n");
const stdout = Buffer.concat([Buffer.of(1), payload]);
const success = Buffer.concat([Buffer.of(3), Buffer.from('{"status":"Success"}')]);

const validity = validAround(new Date());
const authority = newAuthority("bench", validity);
const leaf = issue(authority, { commonName: "cluster", use: "server", ips: ["127.0.0.1"] }, validity);
const server = createServer({ key: leaf.keyPem, cert: leaf.certificatePem }).listen(0, "127.0.0.1", () => {
  const { port } = server.address() as AddressInfo;
  process.send?.({ origin: `https://127.0.0.1:${port}`, ca: authority.certificatePem });
});
new WebSocketServer({ server }).on("connection", async (socket, { url = "" }) => {
  for (let left = Number(url.slice(1)); left > 0; left -= payload.length)
    await new Promise((resolve) => socket.send(stdout, resolve));
  socket.send(success);
  socket.close();
});
process.on("disconnect", () => process.exit());
