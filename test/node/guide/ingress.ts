// Leads from the node's loopback to the bot's pod: in plain for browsers, and with TLS for the API server.
import { once } from "node:events";
import { connect, createServer, type Socket } from "node:net";
import type { TestContext } from "node:test";
import { createServer as createTlsServer } from "node:tls";
import { issue, newAuthority, validAround } from "../../cluster/certificates.ts";

export async function startIngress(t: TestContext) {
  let podAddress = "";
  const relay = (client: Socket): void => {
    const upstream = connect(8080, podAddress);
    client
      .unref()
      .on("error", () => upstream.destroy())
      .pipe(upstream);
    upstream
      .unref()
      .on("error", () => client.destroy())
      .pipe(client);
  };
  const validity = validAround(new Date());
  const authority = newAuthority("ingress", validity);
  const leaf = issue(authority, { commonName: "ingress", use: "server", ips: ["127.0.0.1"] }, validity);
  const plain = createServer(relay);
  const secure = createTlsServer({ key: leaf.keyPem, cert: leaf.certificatePem }, relay);
  for (const server of [plain, secure]) {
    await once(server.listen(0, "127.0.0.1"), "listening");
    t.after(() => server.close());
  }
  return {
    port: plain.address().port,
    url: `https://127.0.0.1:${secure.address().port}`,
    caPem: authority.certificatePem,
    leadTo(address: string): void {
      podAddress = address;
    },
  };
}
