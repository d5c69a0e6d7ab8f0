// Parses and formats Alertmanager matchers: `service="checkout"`, `code=~"5.."`.
// Source: prometheus.io/docs/alerting/latest/configuration/#matcher.
import { type Refusal, refuseValue, withCorrection } from "../../core/refusal.ts";

export interface Matcher {
  readonly name: string;
  readonly how: "=" | "!=" | "=~" | "!~";
  /** After `=~` or `!~` it is a pattern, which only Alertmanager interprets. */
  readonly value: string;
}

const start = /^([A-Za-z_][A-Za-z0-9_]*) *(=~|!=|!~|=) */;
const quoted = /^"((?:[^"\\]|\\.)*)"(?=$|[ ,])/;
const bare = /^[^ ,"{}]+/;

/** Accepts spaces or commas between matchers, with or without braces. A single word is an alert's name, as in `amtool`. */
export function readMatchers(text: string): readonly Matcher[] | Refusal {
  const inner = /^\{(.*)\}$/.exec(text.trim())?.[1] ?? text;
  let left = inner.trim();
  if (/^[A-Za-z_]\w*$/.test(left)) return [{ name: "alertname", how: "=", value: left }];
  const found: Matcher[] = [];
  while (left !== "") {
    const [begin = "", name = "", how = ""] = start.exec(left) ?? [];
    const rest = left.slice(begin.length);
    const value = begin === "" ? null : (quoted.exec(rest) ?? bare.exec(rest));
    if (value === null) return notAMatcher(left);
    const text = value[1] === undefined ? value[0] : unescapeValue(value[1]);
    found.push({ name, how: how as Matcher["how"], value: text });
    left = rest.slice(value[0].length).replace(/^[ ,]+/, "");
  }
  return found.length === 0 ? notAMatcher(text) : found;
}

function notAMatcher(text: string): Refusal {
  const hint = 'Write label=value, for example service=checkout. Quote a value with spaces: summary="disk full".';
  return withCorrection({ placeholder: "MATCHER" }, refuseValue(text, `“${text}” is not a matcher.`, hint));
}

const unescapeValue = (text: string): string =>
  text.replaceAll(/\\(.)/g, (whole, char: string) => (char === "n" ? "\n" : /["\\]/.test(char) ? char : whole));

export function matcherText({ name, how, value }: Matcher): string {
  return `${name}${how}"${value.replaceAll("\\", "\\\\").replaceAll('"', '\\"').replaceAll("\n", "\\n")}"`;
}
