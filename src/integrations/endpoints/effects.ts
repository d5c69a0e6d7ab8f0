// Sends an approved HTTP call exactly once. The response is the only evidence of its result.
import { type JsonObject, textAt } from "../../core/json/json.ts";
import type { EffectKey, EffectMethods, SendOutcome } from "../../core/ports/effects.ts";
import { httpCall } from "../../core/records/http-call.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { maskText, redactLog } from "../../core/secrets/secrets.ts";
import { visible } from "../../core/text/visible.ts";
import type { JsonAnswer, JsonApi } from "../https/json.ts";
import { readMethod, readPath, toRelativePath } from "./read-call.ts";

export function effects(api: JsonApi): EffectMethods {
  return {
    open: ({ effect, input }, key) => {
      if (effect !== httpCall) return null;
      return {
        retry: "never",
        readState: async () => "undone",
        send: (deadlineMs) => send(api, input, { key, deadlineMs }),
      };
    },
  };
}

async function send(
  api: JsonApi,
  input: JsonObject,
  { key, deadlineMs }: { readonly key: EffectKey; readonly deadlineMs: number },
): Promise<SendOutcome> {
  const method = readMethod(textAt(input, "method"));
  if (isRefusal(method)) return refusedOutcome(method);
  const path = readPath(textAt(input, "path"));
  if (isRefusal(path)) return refusedOutcome(path);
  const answer = await api.send({
    method,
    path: toRelativePath(path),
    isRead: false,
    headers: { "idempotency-key": key },
    signal: AbortSignal.timeout(deadlineMs),
    ...(input.body === undefined ? {} : { body: input.body }),
  });
  return toOutcome(api, answer);
}

const refusedOutcome = (refusal: Refusal): SendOutcome => ({ kind: "refused", refusal });

function toOutcome(api: JsonApi, answer: JsonAnswer): SendOutcome {
  // Many servers redirect after they have done the work.
  if (answer.kind === "refused" && answer.refusal.cause === "redirect")
    return { kind: "unknown", says: `${api.system}: ${answer.why}` };
  const { status, text = "" } = answer;
  if (answer.kind !== "answer" && status === undefined) return answer;
  const start = responseExcerpt(text);
  const answered = `answered ${status}${start === "" ? "" : `: “${start}”`}`;
  if (answer.kind === "unknown") return { kind: "unknown", says: `${api.system} ${answered}` };
  if (answer.kind === "answer" && status !== 404) return { kind: "done", says: `${api.system} ${answered}.` };
  const isExplained = answer.kind === "refused" && (status === 401 || status === 403 || status === 429);
  return refusedOutcome(api.message(isExplained ? `${answer.why}. It ${answered}` : `it ${answered}`));
}

const maxShownLength = 200;
/** Longer than any secret that begins in the shown part, because half a secret matches no pattern. */
const maxSearchedLength = 20_000;

function responseExcerpt(text: string): string {
  const line = text.replaceAll(/\s+/g, " ").trim().slice(0, maxSearchedLength);
  // An endpoint that rotates a credential answers with the new one, which may have no known shape.
  const clean = [...visible(redactLog(maskText(line, "config", () => "[redacted]")))];
  return clean.slice(0, maxShownLength).join("") + (clean.length > maxShownLength ? "…" : "");
}
