// Adds settings to a YAML file as a reader of the manual would: entries of a list are matched by their name.
import { readFileSync, writeFileSync } from "node:fs";
import { parse, stringify } from "yaml";

function merge(present, added) {
  if (typeof present !== "object" || typeof added !== "object") return added;
  if (!Array.isArray(added)) {
    const entries = Object.entries(added).map(([key, value]) => [key, merge(present[key], value)]);
    return { ...present, ...Object.fromEntries(entries) };
  }
  const merged = [...present];
  for (const entry of added) {
    const index = entry.name === undefined ? -1 : merged.findIndex(({ name }) => name === entry.name);
    if (index === -1) merged.push(entry);
    else merged[index] = merge(merged[index], entry);
  }
  return merged;
}

export function addSettings(file: string, added: string | object): void {
  const merged = merge(parse(readFileSync(file, "utf8")), typeof added === "string" ? parse(added) : added);
  writeFileSync(file, stringify(merged, { aliasDuplicateObjects: false }));
}
