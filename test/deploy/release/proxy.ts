// An HTTPS proxy that leads a few made-up names to servers on loopback, and refuses and notes every other address.
import { once } from "node:events";
import { createServer } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { pipeline } from "node:stream";
import type { Teardown } from "../../support/test-env.ts";

export async function startProxy(t: Teardown, ports: Readonly<Record<string, number>>) {
  const refused: string[] = [];
  const server = createServer(({ url = "" }, response) => {
    if (ports[URL.parse(url)?.hostname ?? ""] === undefined) refused.push(url);
    response.writeHead(403).end();
  }).on("connect", ({ url = "" }, socket) => {
    const port = ports[url.replace(/:443$/, "")];
    if (port === undefined) {
      refused.push(url);
      socket.destroy();
      return;
    }
    socket.write("HTTP/1.1 200 OK\r\n\r\n");
    pipeline(socket, connect(port, "127.0.0.1"), socket, () => socket.destroy());
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(async () => void server.close());
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, refused };
}
