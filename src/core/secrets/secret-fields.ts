// Masks the secrets in any object: values under secret names or after secret flags, and secrets inside texts.

import type { V1Container, V1EnvVar, V1KeyToPath } from "@kubernetes/client-node";
import { atOnce, mapSteps, type Steps } from "../async/steps.ts";
import type { Json, JsonObject } from "../json/json.ts";
import { mapValuesSteps } from "../json/json-steps.ts";
import { isJsonObject, type Kube, listAt, textAt } from "../kube/fields.ts";
import { hasDigestLength } from "./random-values.ts";
import {
  isHarmless,
  isPlainName,
  isReferenceName,
  isSecretFlag,
  isSecretMapName,
  isSecretMetadata,
  isSecretName,
  type Mask,
} from "./secret-names.ts";
import { optionReader } from "./secret-options.ts";
import { maskText } from "./secrets.ts";

/** The maps in which one field says what another one holds. */
type Entry = V1Container | V1EnvVar | V1KeyToPath;

export type MaskLeaf = (text: string, place: { readonly name: string; readonly hasSecretName: boolean }) => string;

interface Place {
  readonly name: string;
  /** `secrets`: below `credentials` or the like. `reference`: directly in `secretKeyRef` or the like. */
  readonly within: "plain" | "secrets" | "reference";
  readonly mask: MaskLeaf;
}

/**
 * Keeps the structure. Idempotent. Refusals and the digests of Helm undos depend on the exact result without `maskLeaf`,
 * so rules for display belong in `mask-by-origin.ts`.
 */
export function maskFields<T extends Json>(value: T, mask: Mask, maskLeaf?: MaskLeaf): T {
  return atOnce(maskFieldsSteps(value, mask, maskLeaf));
}

export function maskFieldsSteps<T extends Json>(value: T, mask: Mask, maskLeaf?: MaskLeaf): Steps<T> {
  const byName: MaskLeaf = (text, { hasSecretName }) =>
    hasSecretName ? mask(text, "assigned secret") : maskText(text, "config", mask);
  return maskValue(value, { name: "", within: "plain", mask: maskLeaf ?? byName }) as Steps<T>;
}

function maskValue(value: Json, place: Place): Steps<Json> {
  if (Array.isArray(value)) return maskList(listAt(value), place, []);
  if (isJsonObject(value)) return maskMap(value, place);
  if (typeof value !== "string" && typeof value !== "number") return value;
  const hasSecretName = isSecret(value, place);
  return hasSecretName || typeof value === "string"
    ? place.mask(String(value), { name: place.name, hasSecretName })
    : value;
}

function isSecret(value: string | number, { name, within }: Place): boolean {
  const text = String(value);
  // Numbers are not secrets here: a quota counts Secrets, and ports and sizes appear among credentials.
  const isSmallNumber = /^\d{1,5}$/.test(text);
  if (within === "reference" && (/^(?:secret)?keys?$/i.test(name) || !isSecretName(name))) return false;
  if (isSecretName(name)) return !isHarmless(text) && !(isSmallNumber && /(?:secrets|tokens|keys)$/i.test(name));
  // A file's name has one line. Its content may be stored under the same key.
  if (text.includes("\n")) return within === "secrets" || isSecretMapName(name);
  return within === "secrets" && !isSecretMetadata(name) && !isSmallNumber && !isHarmless(text);
}

function maskMap(map: Kube<Entry>, { name, within: outer, mask }: Place): Steps<JsonObject> {
  const within = isReferenceName(name)
    ? "reference"
    : outer === "secrets" || isSecretMapName(name)
      ? "secrets"
      : "plain";
  return mapValuesSteps(map, (item, key) => {
    const place: Place = {
      name: effectiveName(key, map),
      within: namesEntry(key, map, name) ? "reference" : within,
      mask,
    };
    // A container's program is in `command`, and its options may be in `args`.
    if (key === "args" && Array.isArray(item)) return maskList(listAt(item), place, listAt(map, "command"));
    return maskValue(item, place);
  });
}

/** Variables, headers, Helm parameters and JSON patches keep the name in a sibling field of the value. */
function effectiveName(key: string, map: Kube<Entry>): string {
  if (!/^(?:value|values|default)$/.test(key) || "operator" in map || "effect" in map) return key;
  return textAt(map, "name") || textAt(map, "key") || textAt(map, "path") || key;
}

/** Whether `key` names a label, or an entry of a Secret or a ConfigMap. */
function namesEntry(key: string, map: Kube<Entry>, parent: string): boolean {
  if (key === "secretKey") return "remoteRef" in map;
  if (key !== "key" && key !== "keys") return false;
  if (["operator", "effect", "path", "value"].some((other) => other in map)) return true;
  return /(?:secrets?|configmap|extract)$/i.test(parent)
    ? "name" in map || "secretName" in map || parent === "extract"
    : isSelector(map);
}

/** Kubernetes' SecretKeySelector, under a field of any name. */
function isSelector(map: Kube<Entry>): boolean {
  const hasOnlyItsFields = Object.keys(map).every((key) => ["name", "key", "namespace", "optional"].includes(key));
  return hasOnlyItsFields && "name" in map && isPlainName(textAt(map, "key"));
}

function maskList(items: readonly Json[], place: Place, command: readonly Json[]): Steps<readonly Json[]> {
  const read = optionReader();
  for (const word of command) read(textAt(word));
  const maskItem = (item: Json, index: number): Steps<Json> => {
    if (typeof item === "object" || typeof item === "boolean") return maskValue(item, place);
    const word = String(item);
    // Fields such as `imagePullSecrets` list only names.
    if (/secrets$/i.test(place.name) && isPlainName(word)) return item;
    const inOption = read(word);
    const previous = textAt(items[index - 1] ?? command.at(-1));
    const offset = inOption === -1 ? secretOffset(word, previous) : inOption;
    // The argument before it says whether it is a commit: `--revision`, `checkout`.
    if (offset === -1 && hasDigestLength(word) && /^(?:args|command)$/.test(place.name))
      return place.mask(word, { name: previous, hasSecretName: isSecret(word, place) });
    if (offset === -1 || isHarmless(word.slice(offset))) return maskValue(item, place);
    return word.slice(0, offset) + place.mask(word.slice(offset), { name: "", hasSecretName: true });
  };
  return mapSteps(items, maskItem, (masked: Json[]) => masked);
}

/** One argument is one value, including any spaces and quotes. Returns -1 if the argument as a whole is not a secret. */
function secretOffset(word: string, previous: string): number {
  if (isSecretFlag(previous) && !/^(?:--|-\w$)/.test(word)) return 0;
  const name = /^[\w.-]{1,200}(?==)/.exec(word)?.[0] ?? "";
  // `PGPASSWORD=X psql` is a script, and `-Dpassword=X -Xmx1g` holds several options.
  const isOneValue = /^-|\./.test(name) && !/ -|\n/.test(word);
  return isOneValue && isSecretName(name) ? name.length + 1 : -1;
}
