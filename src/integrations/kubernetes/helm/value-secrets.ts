// Finds the secrets among a release's values and its chart's defaults, whose copies are hidden everywhere.

import { flatMapSteps, inSlices, type Steps } from "../../../core/async/steps.ts";
import { isJsonObject, type Json, type JsonObject, listAt } from "../../../core/json/json.ts";
import { entriesOf } from "../../../core/json/json-steps.ts";
import { maskFieldsSteps } from "../../../core/secrets/secret-fields.ts";
import { isPlainName, isSecretName } from "../../../core/secrets/secret-names.ts";
import { namesSecret } from "../../../kubernetes/helm-values.ts";

/** Everything below such a name may be a secret. Most values below `auth` or `tlsSecretPerHost` are not. */
const secretParentName = /(?:secret|password|credential|cred|token|key)s?_?(?:env|data|vars)?$/i;

/**
 * A default such as `tlsSecretPerHost.prefix: gateway` is a word that the manifests use all over. Hiding each copy would
 * make them unreadable, so a plain default counts only under a name that promises a secret.
 */
export async function findSecretValues(values: JsonObject, defaults: JsonObject): Promise<readonly string[]> {
  const releaseValues = await inSlices(() => classifyStrings(values, "other"));
  const chartDefaults = await inSlices(() => classifyStrings(defaults, "other"));
  const plain = new Set(
    [...chartDefaults, ...releaseValues.filter(({ under }) => under === "reference")].map(({ text }) => text),
  );
  for (const { text, under } of [...releaseValues, ...chartDefaults]) if (under === "secret") plain.delete(text);
  const found: string[] = [];
  const note = (value: string): string => {
    if (!plain.has(value) || !isPlainName(value)) found.push(value);
    return value;
  };
  await inSlices(() => maskFieldsSteps({ values, defaults }, note));
  return found;
}

interface Leaf {
  readonly text: string;
  /** The kind of name under which the value is stored. */
  readonly under: "secret" | "reference" | "other";
}

function classifyStrings(value: Json, under: Leaf["under"]): Steps<readonly Leaf[]> {
  if (typeof value === "string") return [{ text: value, under }];
  // An argument is named by the argument before it, and a variable by its sibling key.
  if (!isJsonObject(value))
    return flatMapSteps(listAt(value), (item) => classifyStrings(item, typeof item === "string" ? "secret" : under));
  return flatMapSteps(entriesOf(value), ([key, item]) => {
    if (namesSecret(key, item)) return classifyStrings(item, "reference");
    const hasSecretName = typeof item === "string" ? key === "value" || isSecretName(key) : secretParentName.test(key);
    return classifyStrings(item, hasSecretName ? "secret" : under);
  });
}
