// Sends one HTTP upgrade through a cluster's dispatcher. undici's own `upgrade` drops the body of a refusal, and its
// WebSocket joins the headers of the impersonated groups into one.

import type { IncomingHttpHeaders } from "node:http";
import type { Duplex } from "node:stream";
import type { Dispatcher } from "undici";
import { jsonLimits, tryJson } from "../../core/json/read-json.ts";
import type { Answer } from "./answer.ts";

export interface Upgraded {
  readonly kind: "upgraded";
  readonly socket: Duplex;
  header(name: string): string;
}

/** A refusal is a short Status. */
const maxRefusalBytes = 64 * 1024;

export function sendUpgrade(
  dispatcher: Dispatcher,
  options: Dispatcher.DispatchOptions,
  signal: AbortSignal,
): Promise<Upgraded | Answer> {
  return new Promise((resolve, reject) => {
    let sent: Dispatcher.DispatchController | undefined;
    let head = { status: 0, header: headerReader({}) };
    let body = Buffer.alloc(0);
    const abort = (): void => {
      sent?.abort(signal.reason);
      reject(signal.reason);
    };
    signal.addEventListener("abort", abort, { once: true });
    dispatcher.dispatch(
      { ...options, idempotent: false },
      {
        onRequestStart(controller) {
          // undici may put a GET on a second connection when the first one closes.
          if (sent !== undefined || signal.aborted) controller.abort(new Error("the call must not be sent now"));
          sent = controller;
        },
        onRequestUpgrade(_controller, _status, headers, socket) {
          signal.removeEventListener("abort", abort);
          // A dropped socket must end the stream, not the process.
          socket.on("error", () => undefined);
          if (signal.aborted) socket.destroy();
          resolve({ kind: "upgraded", socket, header: headerReader(headers) });
        },
        onResponseStart(_controller, status, headers) {
          head = { status, header: headerReader(headers) };
        },
        onResponseData(_controller, chunk) {
          if (body.length < maxRefusalBytes) body = Buffer.concat([body, chunk]);
        },
        onResponseEnd() {
          const text = body.toString();
          resolve({ kind: "answer", ...head, text, body: tryJson(text, jsonLimits.usual) });
        },
        onResponseError: (_controller, error) => reject(error),
      },
    );
  });
}

function headerReader(headers: IncomingHttpHeaders): (name: string) => string {
  return (name) => [headers[name] ?? []].flat().join(", ");
}
