// Finds the rules, groups, clusters and other entries in which two configurations differ, and renders each one whole.

import { diffArrays } from "diff";
import { getOwn } from "../../core/get-own.ts";
import { canonicalJson } from "../../core/json/digest.ts";
import { at, isJsonObject, type Json, type JsonObject, listAt, mapAt, textAt } from "../../core/json/json.ts";
import { visible } from "../../core/text/visible.ts";
import { exactYaml } from "../../kubernetes/yaml-text.ts";

export interface ConfigEntry {
  /** Of its list or section, such as `policy.rules`. */
  readonly path: string;
  /** Such as `rule reads` or `section breakglass`. */
  readonly name: string;
  readonly before: Json | undefined;
  readonly after: Json | undefined;
}

const nouns: Readonly<Record<string, string>> = {
  "policy.rules": "rule",
  "policy.freezes": "freeze",
  "policy.calendars": "calendar",
  groups: "group",
  clusters: "cluster",
  accounts: "account",
  runbooks: "runbook",
  databases: "database",
  namedQueries: "query",
  podCommands: "pod command",
  "access.roles": "access role",
  "access.targets": "access target",
};

export function changedEntries(before: JsonObject, after: JsonObject): readonly ConfigEntry[] {
  const sections = new Set(["policy", "groups", "clusters", ...Object.keys({ ...before, ...after }).sort()]);
  return [...sections]
    .flatMap((name) => splitSection(name, before[name], after[name]))
    .filter((entry) => canonicalJson(entry.before ?? null) !== canonicalJson(entry.after ?? null));
}

/** Each list of named entries is split up. What is left of the section stays together. */
function splitSection(path: string, before: Json | undefined, after: Json | undefined): readonly ConfigEntry[] {
  if (areNamedLists(before, after)) return splitList(path, listAt(before), listAt(after));
  const lists = Object.keys({ ...mapAt(before), ...mapAt(after) })
    .sort()
    .filter((key) => areNamedLists(at(before, key), at(after, key)));
  if (lists.length === 0) return [{ path, name: `section ${path}`, before, after }];
  const rest = (section: Json | undefined) => {
    const entries = Object.entries(mapAt(section)).filter(([key]) => !lists.includes(key));
    return entries.length === 0 ? undefined : Object.fromEntries(entries);
  };
  return [
    ...lists.flatMap((key) => splitList(`${path}.${key}`, listAt(before, key), listAt(after, key))),
    { path, name: `settings of ${path}`, before: rest(before), after: rest(after) },
  ];
}

const byName = (list: readonly Json[]) => new Map(list.map((entry) => [textAt(entry, "name"), entry]));

function areNamedLists(...sides: readonly (Json | undefined)[]): boolean {
  const isNamed = (side: Json = []) =>
    Array.isArray(side) && byName(side).size === side.length && !byName(side).has("");
  return sides.every(isNamed) && sides.some((side) => listAt(side).length > 0);
}

function splitList(path: string, before: readonly Json[], after: readonly Json[]): readonly ConfigEntry[] {
  const [old, offered] = [byName(before), byName(after)];
  const noun = getOwn(nouns, path) ?? `${path} entry`;
  const order = (list: typeof old) => [...list.keys()].filter((name) => old.has(name) && offered.has(name));
  return [
    ...[...new Set([...old.keys(), ...offered.keys()])].map((name) => ({
      path,
      name: `${noun} ${visible(name)}`,
      before: old.get(name),
      after: offered.get(name),
    })),
    { path, name: `order of ${path}`, before: order(old), after: order(offered) },
  ];
}

export function entryTitle({ name, before, after }: ConfigEntry): string {
  return `${before === undefined ? "New" : after === undefined ? "Removed" : "Changed"} ${name}`;
}

/** Matching lines takes their number times the differences. Beyond this, both versions are shown one after the other. */
const maxEditLength = 200;

/** All lines of both versions, marked as in a diff. */
export function entryLines({ before, after }: ConfigEntry): readonly string[] {
  const [old, offered] = [yamlLines(before), yamlLines(after)];
  const runs = diffArrays(old, offered, { maxEditLength });
  if (runs === undefined) return [...old.map((line) => `- ${line}`), ...offered.map((line) => `+ ${line}`)];
  return runs.flatMap(({ added, removed, value }) =>
    value.map((line) => `${added ? "+" : removed ? "-" : " "} ${line}`),
  );
}

/** A rule reads as people write it: its name, its condition, and then what follows. */
function yamlLines(value: Json | undefined): string[] {
  if (value === undefined) return [];
  const keys = isJsonObject(value)
    ? [...new Set(["name", "when", ...Object.keys(value).sort()])].filter((key) => key in value)
    : [];
  const parts = keys.length === 0 ? [value] : keys.map((key) => ({ [key]: at(value, key) ?? null }));
  return parts.flatMap((part) => exactYaml(part).slice(0, -1).split("\n"));
}
