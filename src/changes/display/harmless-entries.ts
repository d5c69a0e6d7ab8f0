// Recognizes the changes of the configuration that can make nothing easier. Any other change may.

import { getOwn } from "../../core/get-own.ts";
import { sameJson } from "../../core/json/digest.ts";
import { at, isJsonObject, type Json, mapAt } from "../../core/json/json.ts";
import type { ConfigEntry } from "./config-entries.ts";

/** By list or section, the keys that people read and that decide nothing. `*` is each key of a map, or each item. */
const wordingKeys: Readonly<Record<string, readonly string[]>> = {
  "access.roles": ["title"],
  "access.targets": ["title"],
  accounts: ["title"],
  agents: ["clients.*.title"],
  identity: ["provider.title"],
  namedQueries: ["description"],
  podCommands: ["description"],
  "policy.freezes": ["reason"],
  "policy.rules": ["deny"],
  runbooks: ["title", "parameters.*.description"],
  shortCommands: ["*.description"],
};

export type Harmless = "wording" | "stricter";

/** null if one of the entries may make something easier. */
export function judgeEntries(entries: readonly ConfigEntry[]): Harmless | null {
  if (entries.length === 0) return null;
  if (entries.every(isReworded)) return "wording";
  return entries.every((entry) => isReworded(entry) || isNewRefusal(entry)) ? "stricter" : null;
}

export function isReworded({ path, before, after }: ConfigEntry): boolean {
  const keys = getOwn(wordingKeys, path);
  if (keys === undefined || before === undefined || after === undefined) return false;
  // A rule without `deny` refuses nothing.
  if (typeof at(before, "deny") !== typeof at(after, "deny")) return false;

  const deciding = (side: Json): Json => keys.reduce((rest, key) => withoutText(rest, key.split(".")), side);
  return sameJson(deciding(before), deciding(after));
}

function withoutText(value: Json, [first, ...rest]: readonly string[]): Json {
  if (Array.isArray(value)) return first === "*" ? value.map((item: Json) => withoutText(item, rest)) : value;
  if (!isJsonObject(value)) return value;

  const entries = Object.entries(value).flatMap(([key, item]): (readonly [string, Json])[] => {
    if (first !== "*" && first !== key) return [[key, item]];
    if (rest.length > 0) return [[key, withoutText(item, rest)]];
    return typeof item === "string" ? [] : [[key, item]];
  });
  return Object.fromEntries(entries);
}

function isNewRefusal({ path, before, after }: ConfigEntry): boolean {
  if (before !== undefined) return false;
  if (path === "policy.freezes") return true;

  const keys = Object.keys(mapAt(after));
  return (
    path === "policy.rules" && keys.includes("deny") && keys.every((key) => ["name", "when", "deny"].includes(key))
  );
}

export function changedKeys({ before, after }: Pick<ConfigEntry, "before" | "after">): readonly string[] {
  const keys = Object.keys({ ...mapAt(before), ...mapAt(after) });
  return keys.filter((key) => !sameJson(at(before, key), at(after, key)));
}
