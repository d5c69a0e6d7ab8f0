// Finds passwords that well-known programs take as a bare argument, in scripts and in the lines that `set -x` logs.
import { isHarmless, maskStart } from "./secret-names.ts";
import type { Span } from "./secret-spans.ts";

const gap = String.raw`[ \t]{1,40}`;
const argument = String.raw`[^\s;|&]{1,200}${gap}`;
const options = String.raw`(?:-[\w-]{1,40}${gap}){0,8}`;
const password = String.raw`(?<value>"[^"\n]{1,200}"|'[^'\n]{1,200}'|[^\s"'\\;|&<>\x60-][^\s"'\\;\x60]{0,200})`;

/** Each begins with a fixed word, and every repetition is bounded, so the time is linear. */
const commands = [
  String.raw`\b(?:mysqladmin|mariadb-admin)${gap}(?:${argument}){0,12}?password${gap}${password}`,
  // Oracle's tools take `user/password`, with or without `@service`.
  String.raw`\b(?:sqlplus|sqlldr|expdp|impdp|rman${gap}target)${gap}${options}(?:userid=)?["']?[\w$#{}]{1,128}/(?<value>\\?"[^"\n]{1,200}"|[^\s"'\x60]{1,200}(?=@)|[^\s"'@\x60]{1,200})`,
  String.raw`\brabbitmqctl${gap}(?:${argument}){0,4}?(?:add_user|change_password|authenticate_user)${gap}${argument}${password}`,
  String.raw`\bmc${gap}(?:alias${gap}set|config${gap}host${gap}add)${gap}(?:${argument}){3}${password}`,
  // The user and the password are quoted apart. `secret-options.ts` has hidden the user.
  String.raw`\bcurl${gap}(?:${argument}){0,20}?(?:-u|--user)${gap}["'][^"'\n]{1,200}["']:${password}`,
  String.raw`\becho${gap}${options}${password}[ \t]{0,40}\|[^\n|]{1,200}--password-stdin`,
].map((source) => new RegExp(source, "dg"));

const hint = /admin|curl|sqlplus|sqlldr|pdp|rman|rabbitmqctl|mc |password-stdin/;

/** The spans come in the text's order. */
export function commandSecretSpans(text: string): readonly Span[] {
  if (!hint.test(text)) return [];

  const spans: Span[] = [];
  for (const { groups, indices } of commands.flatMap((command) => [...text.matchAll(command)])) {
    const written = groups?.value ?? "";
    const quote = /^["']/.test(written) ? 1 : 0;
    const value = written.slice(quote, written.length - quote);
    if (isHarmless(value) || maskStart.test(value) || /^\$[a-z_]+$/.test(value)) continue;

    const start = (indices?.groups?.value?.[0] ?? 0) + quote;
    spans.push({ start, end: start + value.length });
  }
  return spans.sort((a, b) => a.start - b.start);
}
