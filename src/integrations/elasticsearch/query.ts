// Builds the Elasticsearch query for a log search.
// Source: elastic.co/docs/reference/query-languages/querydsl; OpenSearch has the same.
import type { JsonObject } from "../../core/json/json.ts";
import type { LogSearchQuery } from "../../core/ports/log-search.ts";
import type { Fields } from "../system/log-fields.ts";
import { levelKeywords } from "../system/log-search.ts";

/**
 * One field can be mapped in three ways under one index pattern: as keyword, as text with a `.keyword` beside it (an index
 * without a template), or as text alone. On text, `term: shop` also finds `shop-payroll`.
 */
interface Condition {
  /** Matches exactly, in the first two mappings. */
  readonly exact: JsonObject;
  /** May match, in the third mapping. Only the line itself can confirm it. */
  readonly inText: JsonObject;
}

export const baseField = (field: string): string => field.replace(/\.keyword$/, "");

const anyOf = (should: readonly JsonObject[]): JsonObject => ({ bool: { should, minimum_should_match: 1 } });

/** `words`: the prefixes of the matching values. */
function conditionOn(field: string, query: (field: string) => JsonObject, words: readonly string[]): Condition {
  const base = baseField(field);
  const keyword = `${base}.keyword`;
  // An analyzer drops the "!" and a keyword keeps it, so this fits only where the field is text.
  const asText = anyOf(words.map((word) => ({ match: { [base]: { query: `${word}!`, operator: "and" } } })));
  return {
    exact: anyOf([query(keyword), { bool: { filter: [query(base)], must_not: [asText] } }]),
    inText: { bool: { filter: [asText], must_not: [{ exists: { field: keyword } }] } },
  };
}

const oneOf = (field: string, values: readonly string[]): Condition =>
  conditionOn(field, (name) => ({ terms: { [name]: values } }), values);

/** The whole words before the first pattern character. */
function podWords(pods: string): string {
  const [start = ""] = /^(?:[\w-]|\\\.)*/.exec(pods) ?? [];
  return (start === pods ? start : start.slice(0, start.lastIndexOf("-") + 1)).replaceAll("\\", "");
}

function conditionsOf({ namespace, pods, cluster }: LogSearchQuery, fields: Fields): readonly Condition[] {
  return [
    ...(namespace === null ? [] : [oneOf(fields.namespace, [namespace])]),
    ...(cluster === null ? [] : [oneOf(cluster.label, cluster.values)]),
    ...(pods === null ? [] : [conditionOn(fields.pod, (name) => ({ regexp: { [name]: pods } }), [podWords(pods)])]),
  ];
}

/** Matches those results of `queryOf` that certainly belong to the scope. Only these are counted. */
export function exactPlace(sought: LogSearchQuery, fields: Fields): JsonObject {
  return { bool: { filter: conditionsOf(sought, fields).map(({ exact }) => exact) } };
}

/** Typed text is only ever a phrase to match. Everything else is a filter, which the phrase cannot widen. */
export function queryOf(sought: LogSearchQuery, fields: Fields, texts: readonly string[]): JsonObject {
  const { text, level, fromMs, untilMs } = sought;
  const words = level === null ? [] : levelKeywords(level);
  const inTexts = { fields: texts, lenient: true };
  const leveled: JsonObject =
    fields.level === null
      ? { multi_match: { ...inTexts, query: words.join(" "), operator: "or" } }
      : { terms: { [baseField(fields.level)]: words } };
  const filter: readonly JsonObject[] = [
    { range: { "@timestamp": { gte: fromMs, lt: untilMs, format: "epoch_millis" } } },
    ...conditionsOf(sought, fields).map(({ exact, inText }) => anyOf([exact, inText])),
    ...(words.length === 0 ? [] : [leveled]),
  ];
  const phrase = { multi_match: { ...inTexts, query: text.toWellFormed(), type: "phrase" } };
  return { bool: { filter, must: text.trim() === "" ? [] : [phrase] } };
}
