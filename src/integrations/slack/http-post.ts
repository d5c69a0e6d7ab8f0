// Posts text to Slack and reads a short response, without the web streams that `fetch` creates for every call.
import { addAbortListener } from "node:events";
import type { FetchFunction } from "@slack/web-api";
import { request } from "undici";
import { sharedDispatcher } from "../https/proxy.ts";

/**
 * Follows the proxy variables, and never repeats a call. Rejects on a redirect, and with the signal's reason as soon as
 * it aborts. Resolves when the whole body is read.
 */
export const httpPost: FetchFunction = async (url, init = {}) => {
  // undici notices the signal only once it is connected. It then sends nothing.
  const aborted = Promise.withResolvers<never>();
  const { signal } = init;
  const listener = signal && addAbortListener(signal, () => aborted.reject(signal.reason));
  try {
    return await Promise.race([send(url, init), aborted.promise]);
  } finally {
    listener?.[Symbol.dispose]();
  }
};

const send: FetchFunction = async (url, { headers, body = "", signal = null } = {}) => {
  if (typeof body !== "string") throw new TypeError("only text can be posted");
  const response = await request(url, {
    method: "POST",
    headers: { "accept-encoding": "identity", ...headers },
    body,
    signal,
    dispatcher: sharedDispatcher(),
  });
  const { statusCode: status, statusText } = response;
  const bytes = await response.body.arrayBuffer();
  if (status >= 300 && status < 400) throw new TypeError("unexpected redirect");
  const header = (name: string): string | null => response.headers[name.toLowerCase()]?.toString() ?? null;
  return {
    ok: status >= 200 && status < 300,
    status,
    statusText,
    url: String(url),
    headers: { get: header, entries: () => Object.keys(response.headers).map((name) => [name, header(name) ?? ""]) },
    arrayBuffer: async () => bytes,
    text: async () => utf8.decode(bytes),
    json: async () => JSON.parse(utf8.decode(bytes)),
  };
};

const utf8 = new TextDecoder();
