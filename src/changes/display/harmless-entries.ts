// Recognizes the changes of the configuration that can make nothing easier. Any other change may.

import { getOwn } from "../../core/get-own.ts";
import { sameJson } from "../../core/json/digest.ts";
import { at, mapAt } from "../../core/json/json.ts";
import type { ConfigEntry } from "./config-entries.ts";

/** By list, the key that people read and that decides nothing. */
const wordingKeys: Readonly<Record<string, string>> = {
  "access.roles": "title",
  "access.targets": "title",
  accounts: "title",
  namedQueries: "description",
  podCommands: "description",
  "policy.freezes": "reason",
  "policy.rules": "deny",
  runbooks: "title",
};

export type Harmless = "wording" | "stricter";

/** null if one of the entries may make something easier. */
export function judgeEntries(entries: readonly ConfigEntry[]): Harmless | null {
  if (entries.length === 0) return null;
  if (entries.every(isReworded)) return "wording";
  return entries.every((entry) => isReworded(entry) || isNewRefusal(entry)) ? "stricter" : null;
}

/** The text must be there on both sides, since a rule without `deny` refuses nothing. */
export function isReworded(entry: ConfigEntry): boolean {
  const key = getOwn(wordingKeys, entry.path);
  if (key === undefined || changedKeys(entry).some((changed) => changed !== key)) return false;
  return [entry.before, entry.after].every((side) => typeof at(side, key) === "string");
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
