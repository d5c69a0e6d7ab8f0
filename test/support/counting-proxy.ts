// A proxy on loopback in front of a test's own HTTP server, which counts the calls and the bytes of their answers.
import { createServer, request as forward } from "node:http";
import type { AddressInfo } from "node:net";

export interface Traffic {
  readonly calls: number;
  readonly archives: number;
  readonly bytes: number;
}

export async function startCountingProxy(target: string) {
  let traffic = { calls: 0, archives: 0, bytes: 0 };
  const server = createServer((request, response) => {
    const { url = "/", method, headers } = request;
    traffic.calls += 1;
    if (/archive|zipball/.test(url)) traffic.archives += 1;
    const sent = forward(`${target}${url}`, { method, headers, agent: false }, (answer) => {
      response.writeHead(answer.statusCode ?? 502, answer.headers);
      answer.on("data", ({ length }: Buffer) => {
        traffic.bytes += length;
      });
      answer.pipe(response);
    });
    request.pipe(sent.on("error", () => response.destroy()));
  });
  await new Promise<void>((listening) => server.listen(0, "127.0.0.1", listening));
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    /** What has passed since the last call of this. */
    take(): Traffic {
      const taken = traffic;
      traffic = { calls: 0, archives: 0, bytes: 0 };
      return taken;
    },
    async stop(): Promise<void> {
      server.closeAllConnections();
      await new Promise((closed) => server.close(closed));
    },
  };
}
