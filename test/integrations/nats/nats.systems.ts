// Runs the broker contract on both real NATS servers, and tests addresses, credentials and certificates.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import type { BrokerAddress } from "../../../src/core/ports/broker.ts";
import { openNats } from "../../../src/integrations/nats/broker.ts";
import { issue, newAuthority, validAround } from "../../cluster/certificates.ts";
import { brokerContract, soon } from "../../contracts/broker.ts";
import { writeTemporaryFile } from "../../support/temporary-file.ts";
import { builds, startNats } from "./server.ts";

async function reading(address: Omit<BrokerAddress, "privateAddresses">, privateAddresses = true) {
  const broker = openNats({ ...address, privateAddresses });
  return broker.get("none", "key").finally(() => broker.close());
}

const sockets = () => process.getActiveResourcesInfo().filter((kind) => kind === "TCPSocketWrap").length;
const servers = await Promise.all(builds.map(async (build) => ({ build, ...(await startNats({ after }, build)) })));

for (const { build, url } of servers) {
  const broker = openNats({ url, privateAddresses: true });
  after(() => broker.close());
  brokerContract(`${build} NATS`, broker);

  test(`${build} NATS: a private address needs leave, and tls never falls back to plain text`, async () => {
    await assert.rejects(reading({ url }, false), /needs allowPrivateNetwork/);
    await assert.rejects(reading({ url: url.replace("nats:", "tls:") }), /does not offer TLS/);
  });

  test(`${build} NATS: a closed broker keeps no connection, also after a late call`, async () => {
    const before = sockets();
    const other = openNats({ url, privateAddresses: true });
    await other.get("none", "key");
    await other.close();
    assert.equal(await other.get("none", "key"), null);
    await soon("the sockets are closed", async () => sockets() <= before);
  });

  test(`${build} NATS: certificate, name and token are checked, and the token is never repeated`, async (t) => {
    const validity = validAround(new Date());
    const authority = newAuthority("test", validity);
    const leaf = issue(authority, { commonName: "nats", use: "server", ips: ["127.0.0.1"] }, validity);
    const files = `cert_file: "${writeTemporaryFile(t, "c.pem", leaf.certificatePem)}", key_file: "${writeTemporaryFile(t, "k.pem", leaf.keyPem)}"`;
    const token = "the-token-of-this-test";
    const { port } = await startNats(t, build, `tls { ${files} }\nauthorization { token: "${token}" }`);
    const right = { url: `tls://127.0.0.1:${port}`, token, ca: authority.certificatePem };
    assert.equal(await reading(right), null);
    await assert.rejects(reading({ ...right, token: "another" }), /does not accept the credential/);
    await assert.rejects(reading({ ...right, ca: newAuthority("other", validity).certificatePem }), /certificate/);
    await assert.rejects(reading({ ...right, url: `tls://localhost:${port}` }), /does not match/);
    const echo = openNats({ ...right, privateAddresses: true });
    const ending = new AbortController();
    const ended = echo.respond("echo", async () => `it is ${token}`, ending.signal);
    const said = await soon("an answer", () => echo.request("echo", ""));
    ending.abort();
    await ended.then(() => echo.close());
    assert.equal(said, "it is [redacted]");
  });
}
