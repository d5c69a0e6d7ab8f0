// Stands for Slack's response_url, so that the soak can wait for the answer to a command that was only acknowledged.
import { EventEmitter, once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import type { Teardown } from "../test/support/test-env.ts";

export interface Answers {
  /** A command's number follows it. */
  readonly responseUrl: string;
  /** Call it before the command is sent. The result resolves when the answer has come. */
  expect(number: number): Promise<void>;
  /** For a command whose acknowledgement had the answer. */
  forget(number: number): void;
}

export async function receiveAnswers(t: Teardown): Promise<Answers> {
  const arrived = new EventEmitter();
  const server = createServer((request, response) => {
    request.resume().on("end", () => {
      response.end("ok");
      arrived.emit(request.url ?? "");
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(async () => server.close().closeAllConnections());

  return {
    responseUrl: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`,
    expect: (number) => new Promise((resolve) => arrived.once(`/${number}`, resolve)),
    forget: (number) => void arrived.removeAllListeners(`/${number}`),
  };
}
