// Stands in front of sample clusters, and adds what they lack: each answer names a FlowSchema, which admins can list.
// test/scenarios/init-clusters.real.ts shows that a real API server does so.
import { once } from "node:events";
import { createServer, request } from "node:http";
import type { AddressInfo } from "node:net";
import type { TestContext } from "node:test";
import type { SampleCluster } from "../../demo/cluster/cluster.ts";

/** Returns its address. `pick` gets the bearer token. */
export async function startGateway(
  t: TestContext,
  pick: (token: string) => SampleCluster,
  { stripsHeaders = false, version }: { readonly stripsHeaders?: boolean; readonly version?: string },
): Promise<string> {
  const server = createServer((incoming, outgoing) => {
    const { url = "", method, headers } = incoming;
    const token = headers.authorization ?? "";
    const cluster = pick(token);
    const [exempt, usual] = [`exempt-of-${cluster.name}`, `default-of-${cluster.name}`];
    const isAdmin = token.endsWith("admin");
    if (!stripsHeaders) outgoing.setHeader("x-kubernetes-pf-flowschema-uid", isAdmin ? exempt : usual);
    if (isAdmin && url.includes("/flowschemas")) {
      outgoing.setHeader("content-type", "application/json");
      outgoing.end(JSON.stringify({ items: [exempt, usual].map((uid) => ({ metadata: { uid } })) }));
      return;
    }
    if (version !== undefined && url === "/version") {
      outgoing.setHeader("content-type", "application/json");
      outgoing.end(JSON.stringify({ gitVersion: version }));
      return;
    }
    const passed = request(`${cluster.url}${url}`, { method, headers, agent: false }, (answer) =>
      answer.pipe(outgoing.writeHead(answer.statusCode ?? 502, answer.headers)),
    );
    incoming.pipe(passed).on("error", () => outgoing.destroy());
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(() => {
    server.closeAllConnections();
    server.close();
  });
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}
