// Finds the secrets among a release's values and its chart's defaults, whose copies are hidden everywhere.

import { isJsonObject, type Json, type JsonObject, listAt } from "../../../core/json/json.ts";
import { maskFields } from "../../../core/secrets/secret-fields.ts";
import { isPlainName, isSecretName } from "../../../core/secrets/secret-names.ts";

/** Everything below such a name may be a secret. Below `auth` or `tlsSecretPerHost` most is not. */
const holdsSecrets = /(?:secret|password|credential|cred|token|key)s?_?(?:env|data|vars)?$/i;

/**
 * A default such as `tlsSecretPerHost.prefix: gateway` is a word that the manifests use all over. Hiding each copy would
 * make them unreadable, so a plain default counts only under a name that promises a secret.
 */
export function secretsAmong(values: JsonObject, defaults: JsonObject): readonly string[] {
  const plain = new Set(leavesOf(defaults, false).flatMap(({ text, isNamed }) => (isNamed ? [] : [text])));
  for (const { text, isNamed } of [...leavesOf(defaults, false), ...leavesOf(values, false)])
    if (isNamed) plain.delete(text);
  const found: string[] = [];
  maskFields({ values, defaults }, (value) => {
    if (!plain.has(value) || !isPlainName(value)) found.push(value);
    return value;
  });
  return found;
}

interface Leaf {
  readonly text: string;
  readonly isNamed: boolean;
}

function leavesOf(value: Json, isNamed: boolean): readonly Leaf[] {
  if (typeof value === "string") return [{ text: value, isNamed }];
  // An argument is named by the one before it, and a variable by the key beside it.
  if (!isJsonObject(value)) return listAt(value).flatMap((item) => leavesOf(item, isNamed || typeof item === "string"));
  return Object.entries(value).flatMap(([key, item]) => {
    const named = typeof item === "string" ? key === "value" || isSecretName(key) : holdsSecrets.test(key);
    return leavesOf(item, isNamed || named);
  });
}
