// A pager's webhook on loopback, which keeps the calls that it gets.

import { once } from "node:events";
import { createServer, type IncomingHttpHeaders } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import type { Teardown } from "./test-env.ts";

interface ReceivedCall {
  readonly path: string;
  readonly headers: IncomingHttpHeaders;
  readonly body: unknown;
}

export async function startPager(t: Teardown) {
  const pager = { url: "", status: 202, calls: [] as ReceivedCall[] };
  const server = createServer(async (request, response) => {
    const body = await text(request);
    pager.calls.push({ path: request.url ?? "", headers: request.headers, body: JSON.parse(body) });
    response.writeHead(pager.status, { location: "/elsewhere" }).end(body);
  });

  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(async () => void server.close());
  pager.url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return pager;
}
