// Gives pods what kube-proxy and a DNS server would: the API server at its cluster IP, and a quick answer for each name.
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { connect, createServer } from "node:net";

/** The node's address, as pods see it. */
export const nodeAddress = "10.88.0.1";

export async function relayToLoopback(host: string, port: number, toPort: number) {
  const server = createServer({ noDelay: true }, (client) => {
    const upstream = connect({ port: toPort, host: "127.0.0.1", noDelay: true });
    client.on("error", () => upstream.destroy()).pipe(upstream);
    upstream.on("error", () => client.destroy()).pipe(client);
  });
  await once(server.listen(port, host), "listening");
  return server;
}

/** Answers each query with NXDOMAIN. */
export async function startDns(host: string): Promise<void> {
  const socket = createSocket("udp4", (query, { port, address }) => {
    if (query.length < 12) return;
    query.writeUInt16BE(0x8183, 2);
    socket.send(query, port, address, () => undefined);
  });
  await once(socket.bind(53, host), "listening");
}
