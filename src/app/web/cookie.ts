// Sets and reads a cookie of the bot's pages, and checks that a form was sent from one of them.

import type { WebRequest } from "../../core/http/route.ts";

export interface Cookie {
  read(request: Pick<WebRequest, "headers">): string | null;
  /** These two return the header `set-cookie`. */
  set(value: string): string;
  clear(): string;
}

/**
 * With `__Host-`, only this host can set it, and only over TLS (RFC 6265bis, section 4.1.3.2). It is Lax because the
 * browser comes by a link, from a provider or a pager. The demo's loopback http omits the prefix, since browsers reject
 * it there.
 */
export function makeCookie(baseUrl: string, plainName: string, maxAgeMs: number): Cookie {
  const isTls = baseUrl.startsWith("https:");
  const name = isTls ? `__Host-${plainName}` : plainName;
  const attributes = `Path=/; HttpOnly; SameSite=Lax${isTls ? "; Secure" : ""}`;
  return {
    read({ headers }) {
      const values = (headers.get("cookie") ?? "")
        .split(";")
        .map((pair) => pair.trim())
        .filter((pair) => pair.startsWith(`${name}=`))
        .map((pair) => pair.slice(name.length + 1));
      // If there are two cookies of this name, one may be somebody else's.
      return values.length === 1 && values[0] !== "" ? (values[0] ?? null) : null;
    },
    set: (value) => `${name}=${value}; Max-Age=${Math.floor(maxAgeMs / 1000)}; ${attributes}`,
    clear: () => `${name}=; Max-Age=0; ${attributes}`,
  };
}

/** A check besides a form's token. The pages send no referrer, so their origin is “null”. */
export function isFromOwnPage({ headers }: Pick<WebRequest, "headers">, baseUrl: string): boolean {
  const site = headers.get("sec-fetch-site") ?? "same-origin";
  const origin = headers.get("origin") ?? "null";
  return site === "same-origin" && (origin === "null" || origin === baseUrl);
}
