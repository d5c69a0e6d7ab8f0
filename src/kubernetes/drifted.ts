// Finds the fields in which a live object has drifted from its manifest.
// Only declared fields count, because servers and controllers add others.
import { at, isJsonObject, type Json, type JsonObject, listAt, textAt } from "../core/json/json.ts";
import { parseQuantity } from "./quantity.ts";

/** Paths such as `spec.template.spec.containers[app].image`. They name only what the live object has: a lost field shows as its parent. */
export function driftedFields(declared: JsonObject, live: JsonObject): readonly string[] {
  return [...new Set(["spec", "data", "binaryData"].flatMap((key) => differences(declared[key], live[key], key)))];
}

/** A dry run allocates other addresses and ports than the write, and a restart is not drift. */
const unstableKey = /^(clusterIPs?|nodePort|healthCheckNodePort|kubectl\.kubernetes\.io\/restartedAt)$/;

/** Turns a dry run's result into a manifest, without the fields that always differ and the values hidden as secrets. */
export function toComparable(result: JsonObject): JsonObject {
  const replacer = (key: string, value: Json): Json =>
    unstableKey.test(key) || (typeof value === "string" && /^\*{3}$|\*{3} \(/.test(value)) ? null : value;
  return JSON.parse(JSON.stringify(result, replacer)) as JsonObject;
}

function differences(declared: Json | undefined, live: Json | undefined, path: string): readonly string[] {
  if (declared === undefined || declared === null) return [];
  if (live === undefined || live === null) return isEmpty(declared) ? [] : [path];
  if (Array.isArray(declared)) return listDifferences(listAt(declared), listAt(live), path);
  if (!isJsonObject(declared)) return isSame(declared, live, path) ? [] : [path];
  return Object.entries(declared).flatMap(([key, value]) => {
    const actual = at(live, key);
    return differences(value, actual, actual === undefined ? path : `${path}.${key}`);
  });
}

/** Named items are matched by name, others by position. */
function listDifferences(declared: readonly Json[], live: readonly Json[], path: string): readonly string[] {
  const keyOf = (item: Json): string => textAt(item, "mountPath") || textAt(item, "name");
  if (declared.some((item) => keyOf(item) === ""))
    return declared.length === live.length
      ? declared.flatMap((item, index) => differences(item, live[index], `${path}[${index}]`))
      : [path];
  const byKey = (items: readonly Json[]) => new Map(items.map((item) => [keyOf(item), item]));
  const actual = byKey(live);
  return [...byKey(declared)].flatMap(([key, item]) =>
    actual.has(key) ? differences(item, actual.get(key), `${path}[${key}]`) : [path],
  );
}

/** The API server leaves out Go's zero values. */
function isEmpty(value: Json, depth = 0): boolean {
  if (typeof value !== "object" || value === null) return !value;
  return depth < 20 && Object.values(value).every((inner) => isEmpty(inner, depth + 1));
}

function isSame(declared: Json, live: Json, path: string): boolean {
  if (declared === live) return true;
  if (!path.startsWith("spec.") || /(\.value|\])$/.test(path)) return false;
  // These ask the server for its default.
  if (declared === "" || (declared === 0 && /(Port|Threshold|\.timeoutSeconds|\.periodSeconds)$/.test(path)))
    return true;
  if (!/\.resources\.|\.(sizeLimit|divisor)$/.test(path)) return false;
  const [expected, found] = [parseQuantity(String(declared)), parseQuantity(String(live))];
  return expected !== null && found !== null && Math.abs(expected - found) <= expected * 1e-9;
}
