// Validates the method, path and body of a `call`. No accepted path can leave the configured URL.

import type { Json } from "../../core/json/json.ts";
import { jsonLimits, readJson } from "../../core/json/read-json.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";

const methods = ["GET", "POST", "PUT", "PATCH", "DELETE"] as const;
const maxPathLength = 1_000;

export const example = `call POST /cache/flush --body '{"region":"eu"}'`;

export const refuseCall = (message: string): Refusal =>
  refuse("bad-argument", message, `For example: \`/ops ${example}\``);

/** Accepts only upper case, so that “delete” cannot bypass a rule about DELETE. */
export function readMethod(text: string): (typeof methods)[number] | Refusal {
  return (
    methods.find((method) => method === text) ??
    refuseCall(`The method must be one of ${methods.join(", ")}, not “${text}”.`)
  );
}

/** Such paths are refused, never normalised, because servers and proxies differ in what they decode, and how often. */
const faults: readonly (readonly [RegExp, string])[] = [
  [/^(?!\/)/, "must begin with a slash"],
  [/\/\//, "must not have two slashes in a row"],
  [/\.\.|\/(\.|%20)+(\/|$)/, "must not have “..”, or a part that is only a dot or spaces"],
  [/%(?!20)/, "may have no encoding but %20 before its query"],
  [/[^\w/.~:,=+%-]/, "may have only ASCII letters, digits and “/_.~:,=+-” before its query"],
];

export function readPath(text: string): string | Refusal {
  if (text.length > maxPathLength)
    return refuseCall(`The path has ${text.length} characters, and may have ${maxPathLength}.`);
  const [path = ""] = text.split("?");
  const [, why] = faults.find(([pattern]) => pattern.test(path)) ?? [];
  if (why !== undefined) return refuseCall(`The path “${text}” ${why}.`);
  const [badCharacter] = /[^!-~]|[#\\]/u.exec(text) ?? [];
  return badCharacter === undefined
    ? text
    : refuseCall(`“${badCharacter}” in the query of “${text}” must be percent-encoded.`);
}

/** `/` is the configured URL itself, which may end without a slash. */
export const toRelativePath = (path: string): string => path.replace(/^\/(?=\?|$)/, "");

/** The result is wrapped, because a body may look like a refusal. */
export function readBody(text: string): { readonly body: Json } | Refusal {
  let isExact = true;
  const read = readJson(text, jsonLimits.usual, (_key, value) => {
    if (typeof value === "number" && Math.abs(value) > Number.MAX_SAFE_INTEGER) isExact = false;
    return value;
  });
  if (read.kind === "over-limit") return refuseCall(`The body ${read.problem}.`);
  if (read.kind !== "json") return refuseCall(`The body “${text}” is not JSON.`);
  return isExact
    ? { body: read.value }
    : refuseCall(`The body “${text}” has a number too large to send exactly. Write it as a string.`);
}
