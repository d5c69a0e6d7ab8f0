// Finds the file of a ConfigMap in which a typed key is a setting. A new key beside that file would not change it.

import { mapAt } from "../../../core/json/json.ts";
import { redact } from "../../../core/secrets/secrets.ts";
import type { KeyValue } from "../../../core/verbs/key-values.ts";
import type { Live } from "../../../kubernetes/live/live.ts";

/** A name in YAML, JSON, TOML, INI, .properties or .env, or the first word of a line in a .conf. */
const settingPattern = /^\s*(?:- |export )?["']?([\w.-]+)(?:["']?\s*[:=]|[ \t]+\S+$)|[{,] ?"([\w.-]+)" ?:/g;
const maxLines = 3;

/** Keys that differ only in case or in their separators give the same text. */
export const plainKey = (key: string): string => key.toLowerCase().replaceAll(/[-_.]/g, "");

export function formatInFiles({ object }: Live, pairs: readonly KeyValue[]): readonly string[] {
  const data = mapAt(object, "data");
  const absent = pairs.filter(({ key }) => !Object.hasOwn(data, key));
  if (absent.length === 0) return [];
  const files = Object.entries(data)
    .filter(([name, text]) => /\.[a-z]+$/i.test(name) || /\n|^\{/.test(String(text).trim()))
    .filter(([name]) => !pairs.some(({ key }) => key === name))
    .map(([name, text]) => ({ name, settings: listSettings(redact(String(text))) }));
  const lines = absent.flatMap(({ key, value }) => {
    const file = files.find(
      ({ settings }) => key.split(".").every((step) => settings.has(plainKey(step))) || settings.has(plainKey(key)),
    );
    if (file === undefined) return [];
    const outcome =
      value === null ? "That file stays as it is" : "This adds a key beside that file, which stays as it is";
    return [
      `${key} looks like a setting in ${file.name}. ${outcome}. To change the file, use --from-file ${file.name}.`,
    ];
  });
  return lines.slice(0, maxLines);
}

function listSettings(text: string): ReadonlySet<string> {
  const found = text.split(/\r\n?|\n/).flatMap((line) => [...line.matchAll(settingPattern)]);
  return new Set(found.map(([, first, inline]) => plainKey(first ?? inline ?? "")));
}
