// A test client of the approval service.
import { once } from "node:events";
import type { Server } from "node:http";
import type { AddressInfo } from "node:net";
import type { Teardown } from "./test-env.ts";

export const tokenOf = (caller: string): string => `the-token-of-${caller}-0123`;

/** `TOKEN_GATEWAY` holds the token of the caller gateway. */
export const callerTokens = (variable: string): string | undefined =>
  variable.startsWith("TOKEN_") ? tokenOf(variable.slice("TOKEN_".length).toLowerCase()) : undefined;

export interface Answer {
  readonly status: number;
  readonly id: string;
  readonly state: string;
  readonly says: string;
  readonly statement: string;
  readonly refusal?: { readonly code: string; readonly message: string; readonly hint: string };
}

export const migration = {
  action: "migrate",
  title: "Migrate orders-db",
  who: "U0ANA0001",
  risk: "low",
  parameters: { database: "orders", to: 42 },
};

export function callerAt(port: () => number | null, name: string) {
  async function send(method: string, path: string, body?: string, headers: object = {}): Promise<Answer> {
    const response = await fetch(`http://127.0.0.1:${port()}/approvals${path}`, {
      method,
      ...(body === undefined ? {} : { body }),
      headers: { authorization: `Bearer ${tokenOf(name)}`, connection: "close", ...headers },
    });
    return { ...((await response.json()) as Answer), status: response.status };
  }
  return {
    send,
    ask: (more: object = {}, key?: string) =>
      send("POST", "", JSON.stringify({ ...migration, ...more }), key === undefined ? {} : { "idempotency-key": key }),
    get: (id: string) => send("GET", `/${id}`),
    withdraw: (id: string) => send("POST", `/${id}/withdraw`),
    async decided(id: string): Promise<Answer> {
      for (;;) {
        const answer = await send("GET", `/${id}?wait=30`);
        if (answer.state !== "pending") return answer;
      }
    },
  };
}

/** Its address, on a free port of the loopback. */
export async function listening(t: Teardown, server: Server): Promise<string> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(async () => {
    server.closeAllConnections();
    server.close();
  });
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}
