// One loopback address in front of several sample clusters, as a gateway or a load balancer is.
import { once } from "node:events";
import { createServer, request } from "node:http";
import type { AddressInfo } from "node:net";
import { startSampleCluster } from "../../demo/cluster/cluster.ts";
import { kubeconfig, writeKubeconfig } from "../../demo/cluster/kubeconfig.ts";
import { DEMO_BOT, demoTokens } from "../../demo/cluster/seed/demo.ts";
import { settledDemo } from "./settled-demo.ts";
import type { Teardown } from "./test-env.ts";

/** Writes a kubeconfig that leads through the gateway. `leadTo` moves new calls and leaves open watches alone. null leads nowhere. */
export async function startGateway(t: Teardown, file: string, first: { readonly url: string } | null) {
  let target = first?.url;
  const server = createServer((incoming, outgoing) => {
    if (target === undefined) return void outgoing.writeHead(502).end();
    const { method, headers } = incoming;
    const forwarded = request(`${target}${incoming.url}`, { method, headers, agent: false }, (answer) => {
      outgoing.writeHead(answer.statusCode ?? 502, answer.headers).flushHeaders();
      answer.on("error", () => outgoing.destroy()).pipe(outgoing);
    });
    outgoing.on("close", () => forwarded.destroy());
    incoming.pipe(forwarded.on("error", () => outgoing.destroy()));
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  t.after(async () => server.close().closeAllConnections());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const token = `token-of-${DEMO_BOT}`;
  writeKubeconfig(file, kubeconfig({ name: "production", url, user: DEMO_BOT, token, ca: undefined }));
  return {
    leadTo(cluster: { readonly url: string } | null): void {
      target = cluster?.url;
    },
  };
}

/** The same name, objects and tokens as the cluster of `startTestEnv`. */
export async function startTwin(t: Teardown) {
  const tokens = demoTokens((user) => `token-of-${user}`);
  const twin = await startSampleCluster({ name: "production", from: await settledDemo(), tokens, podReadyMs: 20 });
  t.after(() => twin.stop());
  return twin;
}
