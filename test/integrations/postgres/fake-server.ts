// A server on loopback that speaks enough of PostgreSQL's protocol, without TLS, to sign a client in and then answer badly.
import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import type { Teardown } from "../../support/test-env.ts";

export const int32 = (value: number): Buffer => Buffer.from(Int32Array.of(value).buffer).reverse();

export function message(type: string, ...parts: readonly (Buffer | string)[]): Buffer {
  const body = Buffer.concat(parts.map((part) => Buffer.from(part)));
  return Buffer.concat([Buffer.from(type), int32(body.length + 4), body]);
}

export const row = (...values: readonly string[]): Buffer =>
  message("D", Buffer.of(0, values.length), ...values.flatMap((value) => [int32(Buffer.byteLength(value)), value]));

export const ready = message("Z", "I");

/** Returns the port. */
export async function listen(t: Teardown, onSocket: (socket: Socket) => void): Promise<number> {
  const sockets: Socket[] = [];
  const server = createServer((socket) => {
    sockets.push(socket.on("error", () => undefined));
    onSocket(socket);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(async () => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  return (server.address() as AddressInfo).port;
}

/** It asks for the password in the clear. `answer` gets each statement after the bot's own first one. */
export async function startFakeServer(t: Teardown, answer: (socket: Socket) => void = () => undefined) {
  const heard = { startups: [] as string[], passwords: [] as string[] };
  const port = await listen(t, (socket) => {
    let step = 0;
    socket.on("data", (chunk: Buffer) => {
      step += 1;
      if (step === 1) heard.startups.push(chunk.subarray(8).toString());
      if (step === 2) heard.passwords.push(chunk.subarray(5, -1).toString());
      const replies = [
        [message("R", int32(3))],
        [message("R", int32(0)), ready],
        [row("150004", "f", "on", "f"), ready],
      ];
      const reply = replies[step - 1];
      if (reply !== undefined) socket.write(Buffer.concat(reply));
      else if (chunk.toString("latin1", 0, 1) === "P") answer(socket);
    });
  });
  return { heard, entry: plainEntry(port) };
}

export const plainEntry = (port: number) => ({
  name: "shop",
  url: `postgres://127.0.0.1:${port}/shop`,
  environment: "production",
  tls: false,
  logins: { read: { user: "reader", passwordEnv: "READER" } },
});
