// Reads a DataOS resource: separates its definition from its state, and hides its secret values.
import { digestOf, shortDigest } from "../../core/json/digest.ts";
import { at, isJsonObject, type Json, type JsonObject, listAt, textAt } from "../../core/json/json.ts";
import { maskShapes } from "../../core/secrets/secret-shapes.ts";
import { redact, redactedMask } from "../../core/secrets/secrets.ts";
import { oneLine } from "../../core/text/one-line.ts";

export const hiddenValue = "(hidden)";

/** The tag that identifies an `apply` later, if its response was lost. */
export const requestMark = (key: string): string => `countersign:${key}`;
const isMark = (tag: Json): boolean => typeof tag === "string" && tag.startsWith(requestMark("r-"));

const serverFields = ["status", "uid", "created", "updated", "generation", "stamp", "workspace"];

/** Returns the resource as a manifest has it, without the server's fields. */
export function resourceDefinition(resource: JsonObject): JsonObject {
  const tags = listAt(resource, "tags").filter((tag) => !isMark(tag));
  const kept = Object.entries(resource).filter(([key]) => key !== "tags" && !serverFields.includes(key));
  return { ...Object.fromEntries(kept), ...(tags.length === 0 ? {} : { tags }) };
}

/** The fingerprint changes when the resource is edited or recreated. It is shown, so no secret value enters it. */
export function fingerprintOf(resource: JsonObject): string {
  const { uid = null, generation = null, tags = null } = resource;
  return shortDigest(digestOf([uid, generation, tags, withoutSecrets(resourceDefinition(resource))]));
}

/** Lists of this name hold the names of secrets, which approvers must see. */
const isNameList = (key: string): boolean => /^(dataos)?secrets$/i.test(key);

export const looksSecret = (name: string): boolean =>
  /passw(or)?d|passphrase|pwd|secret|token|api_?-?key|private_?-?key|access_?-?key|credential|auth|dsn|connection_?-?string|database_?-?url/i.test(
    name,
  );

const secretAssignment =
  /((?:password|passwd|pwd|secret|api_?key|access_?key|private_?key|auth_?token|access_?token)=["']?)[^ \t\n\f\r"'&;,[][^ \t\n\f\r"'&;,]{3,}/gi;

const maskKnownSecrets = (text: string): string =>
  maskShapes(text, redactedMask).replace(secretAssignment, "$1[redacted: assigned secret]");

/**
 * The result is part of plans and their digests, so these rules are fixed: a change would void the votes of waiting requests.
 * The common redaction applies on top wherever it is shown.
 */
export function withoutSecrets(resource: JsonObject): JsonObject {
  return hide(resource, "", "open") as JsonObject;
}

/** `place` is "within" below a secret-related key, where `data` and `files` hold secrets. */
function hide(value: Json, key: string, place: "open" | "within" | "secret"): Json {
  if (Array.isArray(value))
    return (value as readonly Json[]).map((item) => hide(item, isNameList(key) ? "" : key, place));
  if (!isJsonObject(value)) {
    const isSecret = place === "secret" || (looksSecret(key) && typeof value !== "boolean");
    return isSecret ? hiddenValue : typeof value === "string" ? maskKnownSecrets(value) : value;
  }
  const childPlace = (name: string) => {
    const isValues =
      (place === "within" && ["data", "files"].includes(name)) ||
      (name === "value" && looksSecret(textAt(value, "name")));
    return place === "secret" || isValues ? "secret" : looksSecret(name) ? "within" : place;
  };
  return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, hide(item, name, childPlace(name))]));
}

/** Every value by its path, such as `workflow.dag[0].name`. */
export function listLeaves(value: Json, path = ""): readonly (readonly [string, Json])[] {
  const step = (key: string) => (/^[\w-]+$/.test(key) ? `${path && "."}${key}` : `[${JSON.stringify(key)}]`);
  const parts = isJsonObject(value)
    ? Object.entries(value).map(([key, item]) => [step(key), item] as const)
    : listAt(value).map((item, index) => [`[${index}]`, item] as const);
  return parts.length === 0 ? [[path, value]] : parts.flatMap(([next, item]) => listLeaves(item, `${path}${next}`));
}

/** Returns the paths of masked secrets. Written back, the mask would replace the secret. */
export function maskedPaths(definition: JsonObject): readonly string[] {
  const secret = new Set(
    listLeaves(withoutSecrets(definition)).flatMap(([path, value]) => (value === hiddenValue ? [path] : [])),
  );
  const isMasked = (path: string, text: string) =>
    /\[redacted[\]:]/.test(text) || (secret.has(path) && /^(\*+|\W*(hidden|redacted|sanitized)\W*)$/i.test(text));
  return listLeaves(definition).flatMap(([path, value]) =>
    typeof value === "string" && isMasked(path, value) ? [path] : [],
  );
}

/** Reads a DataOS value for use in a table or sentence: redacted, on one line and shortened. */
export const displayValueAt = (value: Json, ...path: readonly string[]): string =>
  oneLine(redact(textAt(value, ...path)), 120);

export const resourceStatus = (resource: Json): string =>
  displayValueAt(resource, "status", "aggregateStatus") || displayValueAt(resource, "status");

export const runtimeStatus = (resource: Json): string => displayValueAt(resource, "status", "runtimeState", "status");

/** The path of a cluster's replicas, by its engine; null where it has none. */
export function replicasPath(cluster: Json): readonly string[] | null {
  const engine = ["minerva", "themis"].find((name) => typeof at(cluster, "cluster", name, "replicas") === "number");
  return engine === undefined ? null : ["cluster", engine, "replicas"];
}

/** Returns a copy with the value at the path. A null value removes the key. */
export function withValue(into: Json | undefined, [key, ...path]: readonly string[], value: Json): Json {
  if (key === undefined) return value;
  const old = isJsonObject(into) ? into : {};
  const updated = { ...old, [key]: withValue(at(old, key), path, value) };
  return Object.fromEntries(Object.entries(updated).filter(([name, item]) => name !== key || item !== null));
}
