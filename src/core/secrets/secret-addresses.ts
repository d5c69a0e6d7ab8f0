// Finds credentials in addresses that are not well-formed `user:password@` URLs.
import { isHarmless } from "./secret-names.ts";
import { matchAt, type Span } from "./secret-spans.ts";

/** Each search from these prefixes reads a bounded length, so the total time is linear. */
const addressStart = /:\/\/|jdbc:oracle:[a-z]{3,4}:|@(?:tcp|unix)\(/g;
const rest = /[^\s"'<>`]{0,600}/y;

export function addressSpans(text: string): Iterable<Span> {
  return text.includes("@") ? findSpans(text) : [];
}

function* findSpans(text: string): Iterable<Span> {
  for (const { 0: found, index } of text.matchAll(addressStart)) {
    const start = index + found.length;
    if (found.startsWith("@")) yield* mysqlDsnSpans(text, index);
    else {
      const address = matchAt(rest, text, start).split("://", 1)[0] ?? "";
      const isWeb = /https?$/.test(text.slice(Math.max(0, index - 5), index));
      const length = found === "://" ? userInfoLength(address, isWeb ? "web" : "other") : address.indexOf("@");
      if (length > 0 && !isHarmless(address.slice(0, length))) yield { start, end: start + length };
    }
  }
}

/** People leave `@` and `/` in passwords unescaped, and Git hosts take a token as the user. */
function userInfoLength(address: string, scheme: "web" | "other"): number {
  const first = address.indexOf("@");
  if (first === -1) return 0;
  const info = address.slice(0, first);
  if (scheme === "web" && /^[\w-]{20,}$/.test(info)) return first;
  // Digits after the colon are a port, and the `@` is then in the path or the query.
  if (!/^[\w.%+-]*:(?!\d{1,5}[/?#,;]|\$)/.test(info)) return 0;
  const authority = address.slice(first).split(/[/?]/, 1)[0] ?? "";
  return first + authority.lastIndexOf("@");
}

/** Go's MySQL driver: `user:password@tcp(host)/database`. */
function* mysqlDsnSpans(text: string, end: number): Iterable<Span> {
  const words = text.slice(Math.max(0, end - 200), end).split(/[\s"']/);
  const last = words.at(-1) ?? "";
  const password = last.slice(last.indexOf(":") + 1);
  const isMasked = /^[^:]*[\])]$/.test(last);
  if (last.includes(":") && !isMasked && !isHarmless(password)) yield { start: end - password.length, end };
}
