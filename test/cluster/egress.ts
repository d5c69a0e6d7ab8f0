// A CONNECT proxy that carries the control plane's outgoing connections, and refuses every address but 127.0.0.1.
import { once } from "node:events";
import { appendFile, writeFile } from "node:fs/promises";
import { createServer, type IncomingMessage, type Server } from "node:http";
import { type AddressInfo, connect, type Socket } from "node:net";
import type { Workspace } from "./workspace.ts";

export type EgressProxy = {
  /** For the programs that have no egress selector. Go sends all but loopback to the proxy that these variables name. */
  readonly variables: { readonly HTTP_PROXY: string; readonly HTTPS_PROXY: string };
  stop(): Promise<void>;
};

/** The port of `HOST:PORT` if it may be dialled, else null. No name is resolved, since that would ask a DNS server. */
export function allowedPort(target: string): number | null {
  const port = Number(/^(?:127\.0\.0\.1|localhost):(\d{1,5})$/.exec(target)?.[1]);
  return port >= 1 && port <= 65_535 ? port : null;
}

/**
 * Also writes `egress.json` for the API server's --egress-selector-config-file. Refused targets go to `logs/egress.log`.
 * Once the proxy is gone the programs' connections fail; they do not go around it.
 */
export async function startEgressProxy({ file }: Pick<Workspace, "file">): Promise<EgressProxy> {
  await writeFile(file("egress.json"), JSON.stringify(selectorConfig(file("egress.sock"))));
  const sockets = new Set<Socket>();
  const unix = proxyServer(sockets, file("logs", "egress.log")).listen(file("egress.sock"));
  const tcp = proxyServer(sockets, file("logs", "egress.log")).listen(0, "127.0.0.1");
  await Promise.all([once(unix, "listening"), once(tcp, "listening")]);
  const url = `http://127.0.0.1:${(tcp.address() as AddressInfo).port}`;
  return {
    variables: { HTTP_PROXY: url, HTTPS_PROXY: url },
    async stop() {
      for (const socket of sockets) socket.destroy();
      await Promise.all([unix, tcp].map((server) => new Promise((closed) => server.close(closed))));
    },
  };
}

/** `cluster` is Services, pods and kubelets. `controlplane` is webhooks with a URL. etcd's address is our own flag. */
function selectorConfig(udsName: string): object {
  const connection = { proxyProtocol: "HTTPConnect", transport: { uds: { udsName } } };
  return {
    apiVersion: "apiserver.k8s.io/v1beta1",
    kind: "EgressSelectorConfiguration",
    egressSelections: ["cluster", "controlplane"].map((name) => ({ name, connection })),
  };
}

/** Like the cluster's programs, it does not keep this process alive. */
function proxyServer(sockets: Set<Socket>, logFile: string): Server {
  const track = (socket: Socket): Socket => {
    sockets.add(socket);
    return socket
      .on("error", () => socket.destroy())
      .on("close", () => sockets.delete(socket))
      .unref();
  };
  const tunnel = async ({ url = "" }: IncomingMessage, client: Socket, head: Buffer): Promise<void> => {
    const port = allowedPort(url);
    if (port === null) {
      // The directory may be gone while the cluster stops.
      await appendFile(logFile, `refused ${url}\n`).catch(() => undefined);
      return void client.end("HTTP/1.1 403 The test bed dials only 127.0.0.1\r\n\r\n");
    }
    const upstream = track(connect({ host: "127.0.0.1", port, noDelay: true }));
    client.on("close", () => upstream.destroy());
    upstream.on("error", () => client.destroy());
    upstream.on("connect", () => {
      client.write("HTTP/1.1 200 OK\r\n\r\n");
      upstream.write(head);
      client.pipe(upstream).pipe(client);
    });
  };
  return createServer((_, response) => response.writeHead(403).end())
    .on("connection", track)
    .on("connect", tunnel)
    .unref();
}
