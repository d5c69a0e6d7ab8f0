// Detects credentials in a request to the approval service.
// Anything that the card would redact is refused too: people must see all that they approve.

import { isJsonObject, type Json, textAt } from "../../../core/json/json.ts";
import { type Refusal, refuse } from "../../../core/refusal.ts";
import { credentialKinds } from "../../../core/secrets/credentials.ts";
import { redact } from "../../../core/secrets/secrets.ts";

/** Not `secret` or `token` alone: they often hold the name of a Secret, or the place in a list. */
const secretKey =
  /(?:password|passwd|passphrase|apikey|privatekey|secretkey|secretaccesskey|clientsecret|(?:access|auth|api|refresh|session|bearer)token)$/;

/** Returns the kinds and places of credentials, never their values. */
export function findCredentials(value: Json, path = ""): readonly string[] {
  if (typeof value === "string") return findCredentialKinds(value).map((kind) => `${kind} in ${path}`);
  if (Array.isArray(value)) return value.flatMap((one: Json, index) => findCredentials(one, `${path}[${index}]`));
  if (!isJsonObject(value)) return [];
  return Object.entries(value).flatMap(([key, one]) => {
    const inKey = findCredentials(key, `a key of ${path || "the body"}`);
    if (inKey.length > 0) return inKey;
    const here = `${path}${path === "" ? "" : "."}${/^[\w-]{1,40}$/.test(key) ? key : "…"}`;
    // As in a container's `env`: { name: DB_PASSWORD, value: … }.
    const name = key === "value" ? textAt(value, "name") : key;
    if (holdsValue(one) && secretKey.test(name.toLowerCase().replace(/[^a-z]/g, ""))) return [`the value of ${here}`];
    // Some shapes need the key before them, as the card's line has it.
    return findCredentials(
      typeof one === "string" && findCredentialKinds(one).length === 0 ? `${key}: ${one}` : one,
      here,
    );
  });
}

/** A boolean holds no secret, and an object usually says where the secret is stored. */
function holdsValue(value: Json): boolean {
  if (Array.isArray(value)) return value.some(holdsValue);
  return typeof value === "number" || (typeof value === "string" && value !== "");
}

/** Also checks the text as the card shows it, with quotes and line ends escaped. */
function findCredentialKinds(text: string): readonly string[] {
  const known = credentialKinds(text);
  if (known.length > 0) return known;
  const hidden = [text, JSON.stringify(text)].find((one) => redact(one) !== one);
  return hidden === undefined ? [] : [/\[redacted: ([\w ]{1,40})\]/.exec(redact(hidden))?.[1] ?? "secret"];
}

export function withCredentials(found: readonly string[]): Refusal | null {
  if (found.length === 0) return null;
  const more = found.length > 3 ? ` and ${found.length - 3} more` : "";
  return refuse(
    "contains-credential",
    `The request seems to contain a credential: ${found.slice(0, 3).join("; ")}${more}.`,
    "Nothing was stored or shown. Send the credential's name in place of its value.",
  );
}
