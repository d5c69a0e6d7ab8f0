// Builds the filters that find candidate lines for a text or a level. The bot then checks each candidate itself.
import { at, type Json, type JsonObject, listAt, mapAt } from "../../core/json/json.ts";
import type { LogLevel, LogSearchQuery } from "../../core/ports/log-search.ts";
import { levelLetters, levelValues, levelWords, lowerLevelValues } from "../system/log-levels.ts";
import { isAmong, shipperFields } from "./document.ts";
import type { Layout } from "./layouts.ts";
import { anyOf, exists } from "./query.ts";

/** A server takes 1,024 clauses by default. */
const maxFields = 60;
const maxWords = 3;
const maxWordLength = 40;

export interface SearchedFields {
  /** The fields that hold a line's text or message. */
  readonly texts: readonly string[];
  /** Those fields, and the keys of JSON lines. */
  readonly all: readonly string[];
  /** The string fields, each with the indexes in which it is a string (null for all). A pattern fails on any other type. */
  readonly strings: ReadonlyMap<string, readonly string[] | null>;
  readonly areAll: boolean;
}

/** `capabilities` is the `_field_caps` answer for all fields. `seen` holds the newest lines' fields, which come first. */
export function searchedFields(
  capabilities: Json,
  layout: Layout,
  { textFields, seen }: { readonly textFields: readonly string[]; readonly seen: readonly string[] },
): SearchedFields {
  const fields = mapAt(capabilities, "fields");
  const typesOf = (field: string) =>
    Object.entries(mapAt(fields, field)).filter(([type]) => !/^(_|object|nested)/.test(type));
  const stringTypesOf = (field: string) =>
    typesOf(field).filter(
      ([type, capability]) => /text|keyword|wildcard/.test(type) && at(capability, "searchable") === true,
    );
  const isValue = (field: string) => typesOf(field).length > 0;
  const isString = (field: string) => stringTypesOf(field).length > 0;
  const indexesOf = (field: string) =>
    stringTypesOf(field).length === typesOf(field).length
      ? null
      : stringTypesOf(field).flatMap(([, capability]) => listAt(capability, "indices").map(String));
  const isKeywordSubfield = (field: string) => field.endsWith(".keyword") && isValue(field.replace(/\.keyword$/, ""));
  const fromShipper = shipperFields(layout);
  const lineFields = Object.keys(fields).filter(
    (field) => !field.startsWith("_") && !isKeywordSubfield(field) && !isAmong(field, fromShipper),
  );
  const texts = [...new Set([...textFields, "msg"])].filter(isValue);
  const ranked = [...new Set([...texts, ...seen, ...lineFields.filter(isString), ...lineFields])].filter(isValue);
  const all = ranked.slice(0, maxFields);
  const strings = new Map(all.filter(isString).map((field) => [field, indexesOf(field)]));
  return { texts, all, strings, areAll: all.length === ranked.length };
}

/** Without `hasPatterns`, only whole words are found. Typed text is only ever a value, never a part of a query's syntax. */
export function candidateFilters(
  { text, level }: LogSearchQuery,
  { levels }: Layout,
  fields: SearchedFields,
  hasPatterns: boolean,
): readonly JsonObject[] {
  // A keyword above its `ignore_above` is not in the index.
  const unindexed = { bool: { must_not: fields.all.filter((field) => !levels.includes(field)).map(exists) } };
  const words = splitWords(text);
  const byText = hasPatterns
    ? { bool: { filter: words.map((word) => anyOf(substringFilters(word, fields))) } }
    : matchQuery(fields.all, text.toWellFormed(), "phrase");
  const byLevel = (minLevel: LogLevel): JsonObject => {
    const inText = anyOf([...levelFilters(minLevel, fields, hasPatterns), unindexed]);
    const matchLevels = (values: readonly string[]) =>
      levels.length === 0 ? [] : values.map((value) => matchQuery(levels, value));
    const lower = lowerLevelValues(minLevel).filter((value) => /^(info|debug|warn)$/i.test(value));
    return anyOf([...matchLevels(levelValues(minLevel)), { bool: { filter: [inText], must_not: matchLevels(lower) } }]);
  };
  return [...(words.length === 0 ? [] : [anyOf([byText, unindexed])]), ...(level === null ? [] : [byLevel(level)])];
}

/** Returns the longest pieces that an analyzer does not split. In scripts without spaces, each letter is a piece. */
function splitWords(text: string): readonly string[] {
  const words = text.match(/[\p{Script=Latin}\p{Script=Cyrillic}\p{Script=Greek}0-9]+|\p{L}/gu) ?? [];
  const longest = [...new Set(words)].toSorted((a, b) => b.length - a.length);
  return longest.slice(0, maxWords).map((word) => word.slice(0, maxWordLength));
}

/** `lenient` skips a field that can't hold the value, such as a number field. */
const matchQuery = (fields: readonly string[], query: string, type = "best_fields"): JsonObject =>
  fields.length === 0 ? { match_none: {} } : { multi_match: { fields, query, type, lenient: true } };

function patternFilters({ strings }: SearchedFields, field: string, kind: "wildcard" | "regexp", value: string) {
  const indexes = strings.get(field);
  if (indexes === undefined) return [];
  const query = { [kind]: { [field]: { value, case_insensitive: true } } };
  return [indexes === null ? query : { bool: { filter: [{ terms: { _index: indexes } }, query] } }];
}

function substringFilters(word: string, fields: SearchedFields): readonly JsonObject[] {
  const { all, strings, texts } = fields;
  // The server ignores the case of ASCII letters only.
  const inAnyCase = [...word].map((letter) => `[${letter}${letter.toLowerCase()}${letter.toUpperCase()}]`).join("");
  const [kind, value] = /^\w+$/.test(word)
    ? (["wildcard", `*${word}*`] as const)
    : (["regexp", `.*${inAnyCase}.*`] as const);
  const others = all.filter((field) => strings.get(field) !== null);
  const nameContainsWord = (field: string) =>
    !texts.includes(field) && field.toLowerCase().includes(word.toLowerCase());
  return [
    ...all.flatMap((field) => patternFilters(fields, field, kind, value)),
    matchQuery(others, word),
    ...all.filter(nameContainsWord).map(exists),
  ];
}

/** The standard analyzer keeps `ERROR:root:failed` and `production.ERROR` as one word. */
function levelFilters(level: LogLevel, fields: SearchedFields, hasPatterns: boolean) {
  const words = levelWords(level);
  const letters = levelLetters(level);
  // Word boundaries, and words that begin with another, would make the pattern slow to compile.
  const starts = words.filter((word) => !words.some((other) => other !== word && word.startsWith(other)));
  const value = `.*(${starts.join("|")}).*|[${letters}${letters.toLowerCase()}][0-9]{4}( .*)?`;
  const byPattern = hasPatterns ? fields.texts.flatMap((field) => patternFilters(fields, field, "regexp", value)) : [];
  // The text of a JSON line is all its keys and values.
  const byKey = fields.all.filter((field) => field.split(".").some((key) => words.includes(key.toLowerCase())));
  return [matchQuery(fields.all, words.join(" ")), ...byKey.map(exists), ...byPattern];
}
