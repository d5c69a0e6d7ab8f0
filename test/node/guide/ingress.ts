// Leads from the node's loopback to the bot's pod: in plain for browsers, and with TLS for the API server.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { connect, createServer, type Socket } from "node:net";
import { createInterface } from "node:readline";
import type { TestContext } from "node:test";
import { createServer as createTlsServer } from "node:tls";
import { issue, newAuthority, validAround } from "../../cluster/certificates.ts";

export async function startIngress(t: TestContext) {
  let podAddress = "";
  let isReady = true;
  const relay = (client: Socket): void => {
    if (!isReady) {
      client.destroy();
      return;
    }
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

    /** From now on it passes nothing while the pod is not ready, as a Service does. */
    honourReadiness(): void {
      const line = '{.status.podIP} {.status.conditions[?(@.type=="Ready")].status}{"\\n"}';
      const pods = "get pods -n countersign -l app.kubernetes.io/name=countersign --watch".split(" ");
      const watch = spawn("kubectl", [...pods, "-o", `jsonpath=${line}`], { stdio: ["ignore", "pipe", "inherit"] });
      t.after(() => watch.kill());

      createInterface(watch.stdout).on("line", (text) => {
        if (text.startsWith(`${podAddress} `)) isReady = text.endsWith(" True");
      });
    },
    isReady: () => isReady,
  };
}
