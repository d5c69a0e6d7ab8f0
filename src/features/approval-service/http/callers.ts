// Authenticates and rate-limits the approval service's callers, before the body is read.
import { hash, timingSafeEqual } from "node:crypto";
import type { WebRequest, WebResponse } from "../../../core/http/route.ts";
import type { Clock } from "../../../core/ports/clock.ts";
import type { Caller } from "../../../core/ports/statements.ts";
import { refuse } from "../../../core/refusal.ts";
import { refusalResponse } from "./answers.ts";

export interface KnownCaller extends Caller {
  readonly token: string;
}

/** Compares with every token, each in constant time. */
export function authenticateCaller(
  callers: readonly KnownCaller[],
  headers: WebRequest["headers"],
): Caller | undefined {
  const given = hash("sha256", /^Bearer +(.+)$/i.exec(headers.get("authorization") ?? "")?.[1] ?? "", "buffer");
  return callers.filter(({ token }) => timingSafeEqual(given, hash("sha256", token, "buffer")))[0];
}

export function unknownCallerResponse(): WebResponse {
  const refusal = refuse(
    "no-such-caller",
    "The token is missing or wrong.",
    "Send the header Authorization: Bearer TOKEN.",
  );
  return refusalResponse(refusal, 401, { "www-authenticate": "Bearer" });
}

export type Rate = (caller: Caller) => WebResponse | null;

/** Counts calls per minute, in this process. The limit is read at each call, because an accepted configuration may change it. */
export function callerRate(clock: Pick<Clock, "now">, noun: string, limitOf: (caller: Caller) => number): Rate {
  const minutes = new Map<string, { readonly until: number; readonly count: number }>();
  return (caller) => {
    const now = clock.now();
    const last = minutes.get(caller.name);
    const { until, count } = last !== undefined && now < last.until ? last : { until: now + 60_000, count: 0 };
    minutes.set(caller.name, { until, count: count + 1 });
    if (count < limitOf(caller)) return null;
    const seconds = Math.ceil((until - now) / 1_000);
    const message = `Too many ${noun}: the limit of the caller ${caller.name} is ${limitOf(caller)} a minute.`;
    return refusalResponse(refuse("busy", message, `Try again in ${seconds} s.`), 429, {
      "retry-after": String(seconds),
    });
  };
}
