// Reads the Retry-After delay from a response of the Kubernetes API server.
import { numberAt } from "../../core/json/json.ts";
import type { Answer } from "./answer.ts";

/** Returns how long the server asks to wait, in ms and at most five minutes. null if it does not ask. */
export function retryAfterMs(answer: Pick<Answer, "header"> & { readonly body?: Answer["body"] }): number | null {
  const header = answer.header("retry-after");
  const seconds = /^\d{1,6}$/.test(header) ? Number(header) : numberAt(answer.body, -1, "details", "retryAfterSeconds");
  return seconds < 0 ? null : Math.min(seconds, 300) * 1_000;
}
