// Detects credentials in a request to the approval service.
// Anything that the card would redact is refused too: people must see all that they approve.

import { isJsonObject, type Json, textAt } from "../../../core/json/json.ts";
import { type Refusal, refuse } from "../../../core/refusal.ts";
import { credentialKinds } from "../../../core/secrets/credentials.ts";
import { redact } from "../../../core/secrets/secrets.ts";

/** A key named only `secret` or `token` does not match, because it often holds a Secret's name or a position in a list. */
const secretKey =
  /(?:password|passwd|passphrase|apikey|privatekey|secretkey|secretaccesskey|clientsecret|(?:access|auth|api|refresh|session|bearer)token)$/;

/** Returns the kinds and places of credentials, never their values. */
export function findCredentials(value: Json, path = ""): readonly string[] {
  if (typeof value === "string") return findCredentialKinds(value).map((kind) => `${kind} in ${path}`);
  if (Array.isArray(value)) return value.flatMap((child: Json, index) => findCredentials(child, `${path}[${index}]`));
  if (!isJsonObject(value)) return [];
  return Object.entries(value).flatMap(([key, child]) => {
    const inKey = findCredentials(key, `a key of ${path || "the body"}`);
    if (inKey.length > 0) return inKey;
    const childPath = `${path}${path === "" ? "" : "."}${/^[\w-]{1,40}$/.test(key) ? key : "…"}`;
    // As in a container's `env`: { name: DB_PASSWORD, value: … }.
    const name = key === "value" ? textAt(value, "name") : key;
    if (holdsValue(child) && secretKey.test(name.toLowerCase().replace(/[^a-z]/g, "")))
      return [`the value of ${childPath}`];
    // Some credential patterns match only with the key before them, as the card's line shows it.
    return findCredentials(
      typeof child === "string" && findCredentialKinds(child).length === 0 ? `${key}: ${child}` : child,
      childPath,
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
  const kinds = credentialKinds(text);
  if (kinds.length > 0) return kinds;
  const hidden = [text, JSON.stringify(text)].find((variant) => redact(variant) !== variant);
  return hidden === undefined ? [] : [/\[redacted: ([\w ]{1,40})\]/.exec(redact(hidden))?.[1] ?? "secret"];
}

export function refuseCredentials(found: readonly string[]): Refusal | null {
  if (found.length === 0) return null;
  const more = found.length > 3 ? ` and ${found.length - 3} more` : "";
  return refuse(
    "contains-credential",
    `The request seems to contain a credential: ${found.slice(0, 3).join("; ")}${more}.`,
    "Nothing was stored or shown. Send the credential's name in place of its value.",
  );
}
