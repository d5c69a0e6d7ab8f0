// Turns Helm's files of values into `--set` and `--set-string`, which the bot checks, shows and decides key by key.

import { isJsonObject, type Json, listAt } from "../../core/json/json.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { formatValue } from "../../features/helm/model/set-syntax.ts";
import { formatValuePath } from "../../kubernetes/helm-values.ts";
import { readDocuments } from "./documents.ts";
import { readSource } from "./files.ts";
import type { WithFiles } from "./prepare.ts";
import type { Terminal } from "./terminal.ts";
import { flagsNamed, otherFlags, type ToolLine } from "./tool-line.ts";

export async function withValues(line: ToolLine, terminal: Terminal): Promise<WithFiles | Refusal> {
  let values: Json = {};
  for (const path of flagsNamed(line, "f", "values").flatMap(({ value }) => (value ?? "").split(","))) {
    const source = await readSource(path, terminal);
    const documents = isRefusal(source) ? source : readDocuments(source, "maps");
    if (isRefusal(documents)) return documents;
    for (const document of documents) values = merge(values, document);
  }

  const settings = listSettings(values, []);
  const unfit = settings.find(isRefusal);
  if (unfit !== undefined) return unfit;

  // Helm lets --set win over a file, and the bot applies --set-string after --set.
  const own = settings.filter((setting): setting is Setting => !isRefusal(setting));
  if (flagsNamed(line, "set").length > 0 && own.some(({ flag }) => flag === "--set-string"))
    return refuse(
      "bad-argument",
      "A file's texts would win over --set here, unlike in Helm.",
      "Put those values into the file.",
    );

  const flags = own.flatMap(({ flag, text }) => [flag, text]);
  const note = "The file's values are sent as --set, which the card shows. An upgrade keeps all other values.";
  return {
    words: ["helm", ...line.words, ...flags, ...otherFlags(line, "f", "values"), ...line.tail],
    manifest: null,
    notes: [note],
  };
}

/** A later file wins, and replaces a list whole. */
function merge(earlier: Json | undefined, later: Json): Json {
  if (!isJsonObject(earlier) || !isJsonObject(later)) return later;
  const merged = Object.entries(later).map(([key, value]) => [key, merge(earlier[key], value)]);
  return { ...earlier, ...Object.fromEntries(merged) };
}

interface Setting {
  readonly flag: "--set" | "--set-string";
  readonly text: string;
}

const isPlain = (value: Json): boolean => value === null || typeof value === "boolean" || Number.isSafeInteger(value);
const isText = (value: Json): boolean => typeof value === "string";

function listSettings(value: Json, path: readonly string[]): readonly (Setting | Refusal)[] {
  const entries = isJsonObject(value) ? Object.entries(value) : [];
  if (entries.length > 0) return entries.flatMap(([key, item]) => listSettings(item, [...path, key]));

  const key = formatValuePath(path);
  const items = Array.isArray(value) ? listAt(value) : [value];
  // An index of --set keeps a list's other items, and `{}` is a list with one empty text.
  if (items.length === 0 || !(items.every(isPlain) || items.every(isText))) {
    const hint =
      "It takes texts, whole numbers, booleans, null, and lists of one of these. Commit other values to Git.";
    return [refuse("bad-value", `--set can't say exactly what the file has for ${key || "its values"}.`, hint)];
  }

  const text = `${key}=${formatValue(Array.isArray(value) ? items.map(String) : String(value))}`;
  return [{ flag: items.every(isText) ? "--set-string" : "--set", text }];
}
