// Combines the errors of an operator or resource manifest into one refusal, and searches it for credentials.

import { isJsonObject, type Json, textAt } from "../../../core/json/json.ts";
import { type Refusal, refuse, withHint } from "../../../core/refusal.ts";
import { credentialRefusal } from "../../../core/secrets/credentials.ts";
import { redact } from "../../../core/secrets/secrets.ts";
import { oneLine } from "../../../core/text/one-line.ts";
import type { Fault, Path } from "../schema/vet.ts";

const maxShownFaults = 10;

export const loadValidation = () => import("../schema/validate.ts");

export const nestFaults = (parentPath: Path, faults: readonly Fault[]): readonly Fault[] =>
  faults.map(({ path, message }) => ({ path: [...parentPath, ...path], message }));

function pathText(path: Path): string {
  const text = path.map((step) => (typeof step === "number" ? `[${step}]` : `.${step}`)).join("");
  return oneLine(text.slice(1), 200) || "The manifest";
}

/** Returns null if there are no faults. */
export function faultsRefusal(faults: readonly Fault[], heading: string, hint: string): Refusal | null {
  const lines = [...new Set(faults.map(({ path, message }) => `• ${pathText(path)} ${oneLine(message, 250)}.`))];
  if (lines.length === 0) return null;
  const more = lines.length > maxShownFaults ? [`• And ${lines.length - maxShownFaults} more.`] : [];
  return refuse("bad-argument", [heading, ...lines.slice(0, maxShownFaults), ...more].join("\n"), hint);
}

/** Matches the end of a name, so that `passwordRef` and `tokenEnv` count as references. A `pageToken` is no secret. */
const secretName =
  /(?:password|passwd|pwd|passphrase|secret|(?<!page|idempotency|continuation|next)token|(?:api|access|private|secret|account)key|credentials?)$/;

const namesSecret = (key: string): boolean => secretName.test(key.toLowerCase().replaceAll(/[^a-z]/g, ""));

/** The refusal names the paths, never the values. */
export function checkForCredential(value: Json, parentPath: Path = []): Refusal | null {
  const refusal = credentialRefusal("manifest", [...findSecretPaths(value, parentPath)].map(pathText));
  const hint =
    "Nothing was sent. Replace the credential: it has been in Slack. Keep the new one in the operator's environment. A field that names a credential must end in Ref, Name or Env.";
  return refusal === null ? null : withHint(hint, refusal);
}

function* findSecretPaths(value: Json, path: Path): Iterable<Path> {
  if (typeof value === "string" && redact(value) !== value) yield path;
  if (Array.isArray(value)) for (const [index, item] of value.entries()) yield* findSecretPaths(item, [...path, index]);
  if (!isJsonObject(value)) return;
  for (const [key, item] of Object.entries(value)) {
    const isWritten = typeof item === "number" || (typeof item === "string" && item !== "");
    const name = key === "value" ? textAt(value, "name") || textAt(value, "key") : key;
    if ((isWritten && namesSecret(name)) || redact(key) !== key) yield [...path, key];
    else yield* findSecretPaths(item, [...path, key]);
  }
}
