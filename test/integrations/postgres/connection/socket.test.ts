// Tests which addresses and certificates of a database are refused, and that the failure names its cause.
import assert from "node:assert/strict";
import dns from "node:dns";
import { isIP, Socket } from "node:net";
import { test } from "node:test";
import { TLSSocket } from "node:tls";
import { openSocket } from "../../../../src/integrations/postgres/connection/socket.ts";
import { issue, newAuthority, validAround } from "../../../cluster/certificates.ts";
import { freePort } from "../../../cluster/ports.ts";
import { writeTemporaryFile } from "../../../support/temporary-file.ts";
import { listen } from "../fake-server.ts";

const open = (t, address, entry = { tls: false }) => openSocket({ entry, address }, t.signal);

/** Replaces the resolver and the connection, so no packet is sent. Returns the sockets that count as connected. */
function fakeNetwork(t, address) {
  const connected = [];
  t.mock.method(dns, "lookup", (_host, _options, done) => done(null, [{ address, family: 4 }]));
  t.mock.method(Socket.prototype, "connect", function ([{ host, lookup }]) {
    const finish = (error) => {
      if (error) return this.destroy(error);
      connected.push(Object.defineProperty(this, "remoteAddress", { value: address }));
      this.emit("connect");
    };
    process.nextTick(() => (isIP(host) === 0 ? lookup(host, {}, finish) : finish(null)));
    return this;
  });
  return connected;
}

test("a blocked address gets no connection, whether the url names it or resolves to it", async (t) => {
  const connected = fakeNetwork(t, "192.0.2.1");
  for (const host of ["192.0.2.1", "db.test"])
    await assert.rejects(open(t, { host, port: 5432 }), { reason: "blocked-address" }, host);
  assert.equal(connected.length, 0);
});

test("a connection without TLS is closed if localhost turns out to be another machine", async (t) => {
  const connected = fakeNetwork(t, "10.0.0.7");
  await assert.rejects(open(t, { host: "localhost", port: 5432 }), { reason: "blocked-address" });
  assert.equal(connected[0].destroyed, true);
});

test("a port on which nothing listens is reported as refusing the connection", async (t) => {
  await assert.rejects(open(t, { host: "127.0.0.1", port: await freePort() }), { reason: "refused" });
});

test("a certificate for another name or another time is refused as that", async (t) => {
  const inYears = (years) => validAround(new Date(Date.now() + years * 365 * 86_400_000));
  const authority = newAuthority("test", inYears(0));
  const caFile = writeTemporaryFile(t, "ca.pem", authority.certificatePem);
  for (const [years, serverName, reason, detail] of [
    [0, "db.test", "other-name", "ERR_TLS_CERT_ALTNAME_INVALID"],
    [-5, undefined, "expired", "CERT_HAS_EXPIRED"],
    [5, undefined, "expired", "CERT_NOT_YET_VALID"],
  ]) {
    const leaf = issue(authority, { commonName: "shop", use: "server", ips: ["127.0.0.1"] }, inYears(years));
    const port = await listen(t, (socket) =>
      socket.once("data", () => {
        socket.write("S");
        new TLSSocket(socket, { isServer: true, key: leaf.keyPem, cert: leaf.certificatePem }).on(
          "error",
          () => undefined,
        );
      }),
    );
    await assert.rejects(open(t, { host: "127.0.0.1", port }, { tls: true, caFile, serverName }), { reason, detail });
  }
});
