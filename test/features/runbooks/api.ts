// Calls the real API server without a kubectl process per call, and serves the logs of locally run pods.
import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { createServer, request } from "node:https";
import type { AddressInfo } from "node:net";
import { pipeline } from "node:stream";
import { text } from "node:stream/consumers";
import type { Json } from "../../../src/core/json/json.ts";
import { issue, newAuthority, validAround } from "../../cluster/certificates.ts";
import type { TestCluster } from "../../cluster/test-cluster.ts";
import type { Teardown } from "../../support/test-env.ts";

export interface Api extends Pick<TestCluster, "server" | "caPem"> {
  /** As admin; a patch is a merge patch. Throws unless it succeeds. */
  call(method: "GET" | "POST" | "PATCH", path: string, body?: Json): Promise<Json>;
}

export function adminApi({ server, caPem, tokenOf }: TestCluster): Api {
  const call: Api["call"] = async (method, path, body) => {
    const type = method === "PATCH" ? "application/merge-patch+json" : "application/json";
    const headers = { authorization: `Bearer ${tokenOf("admin")}`, "content-type": type };
    const sent = request(`${server}${path}`, { method, headers, ca: caPem }).end(JSON.stringify(body));
    const [answer] = (await once(sent, "response")) as [IncomingMessage];
    const said = await text(answer);
    if ((answer.statusCode ?? 500) >= 300) throw new Error(`${method} ${path}: ${said}`);
    return JSON.parse(said) as Json;
  };
  return { server, caPem, call };
}

/** kwok has one log for all pods. This passes every call on, and puts in the true log where the server has granted one. */
export async function withLocalLogs(t: Teardown, cluster: TestCluster, logs: ReadonlyMap<string, string>) {
  const validity = validAround(new Date());
  const ca = newAuthority("local logs", validity);
  const leaf = issue(ca, { commonName: "localhost", use: "server", hosts: [], ips: ["127.0.0.1"] }, validity);
  const proxy = createServer({ cert: leaf.certificatePem, key: leaf.keyPem }, (asked, answer) => {
    const { url = "", method, rawHeaders: headers } = asked;
    const sent = request(`${cluster.server}${url}`, { method, headers, ca: cluster.caPem }, (said) => {
      const log = logs.get(/\/pods\/([^/]+)\/log\b/.exec(url)?.[1] ?? "");
      if (answer.destroyed) said.destroy();
      else if (log !== undefined && said.statusCode === 200) said.resume().on("end", () => answer.end(log));
      else pipeline(said, answer.writeHead(said.statusCode ?? 502, said.headers), () => undefined).flushHeaders();
    });
    asked.pipe(sent).on("error", () => answer.destroy());
  });
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  t.after(async () => proxy.close().closeAllConnections());
  const server = `https://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  return { name: cluster.name, server, caPem: ca.certificatePem };
}
