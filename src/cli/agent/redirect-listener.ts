// Listens on a local port for the browser's one redirect after a sign-in (RFC 8252, section 7.3).
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { minuteMs } from "../../core/time/duration.ts";
import { ActionableError } from "./bot-client.ts";

const timeoutMinutes = 10;

export interface RedirectListener {
  readonly redirectUri: string;
  /**
   * Resolves with the URL that the browser was redirected to. A request without this `state` is rejected, and the wait
   * goes on.
   */
  answer(state: string): Promise<URL>;
  close(): void;
}

/** Port 0 takes a free one. Throws `ActionableError`. */
export async function openRedirectListener(port: number): Promise<RedirectListener> {
  const server = createServer().listen(port, "127.0.0.1");
  await once(server, "listening").catch(({ code }: NodeJS.ErrnoException) => {
    throw new ActionableError(
      `The sign-in needs port ${port} of 127.0.0.1, which is not free (${code}). Free it, or add --device.`,
    );
  });
  const redirectUri = `http://127.0.0.1:${(server.address() as AddressInfo).port}/callback`;
  const { promise, resolve, reject } = Promise.withResolvers<URL>();
  const timeoutMessage = `No browser came back within ${timeoutMinutes} minutes. If it runs on another machine, add --device.`;
  let timer: NodeJS.Timeout | undefined;
  return {
    redirectUri,
    answer(state) {
      timer = setTimeout(() => reject(new ActionableError(timeoutMessage)), timeoutMinutes * minuteMs);
      server.on("request", (request, response) => {
        const url = URL.parse(request.url ?? "", redirectUri);
        const isExpected = url?.href.startsWith(`${redirectUri}?`) === true && url.searchParams.get("state") === state;
        const headers = { "content-type": "text/plain", "cache-control": "no-store", connection: "close" };
        response.writeHead(isExpected ? 200 : 400, headers);
        if (isExpected) response.end("You can close this page. The terminal shows the result.\n", () => resolve(url));
        else response.end("This is not the sign-in that countersign login waits for.\n");
      });
      return promise;
    },
    close() {
      clearTimeout(timer);
      server.close().closeAllConnections();
    },
  };
}
