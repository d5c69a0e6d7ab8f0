// Builds the Elasticsearch query for the lines of a time, a namespace, a cluster and some pods.
// Source: elastic.co/docs/reference/query-languages/querydsl; OpenSearch has the same.
import type { JsonObject } from "../../core/json/json.ts";
import type { LogSearchQuery } from "../../core/ports/log-search.ts";
import { baseField } from "./document.ts";
import type { Layout } from "./layouts.ts";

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

export const exists = (field: string): JsonObject => ({ exists: { field } });

export const anyOf = (should: readonly JsonObject[]): JsonObject => ({ bool: { should, minimum_should_match: 1 } });

/** `words`: the prefixes of the matching values. */
function conditionOn(field: string, query: (field: string) => JsonObject, words: readonly string[]): Condition {
  const base = baseField(field);
  const keyword = `${base}.keyword`;
  // An analyzer drops the "!" and a keyword keeps it, so this fits only where the field is text.
  const asText = anyOf(words.map((word) => ({ match: { [base]: { query: `${word}!`, operator: "and" } } })));
  return {
    exact: anyOf([query(keyword), { bool: { filter: [query(base)], must_not: [asText] } }]),
    inText: { bool: { filter: [asText], must_not: [exists(keyword)] } },
  };
}

const oneOf = (field: string, values: readonly string[]): Condition =>
  conditionOn(field, (name) => ({ terms: { [name]: values } }), values);

/** The whole words before the first pattern character. */
function podWords(pods: string): string {
  const [start = ""] = /^(?:[\w-]|\\\.)*/.exec(pods) ?? [];
  return (start === pods ? start : start.slice(0, start.lastIndexOf("-") + 1)).replaceAll("\\", "");
}

/** `pods` is a pattern, or a list of names if the server runs no patterns. */
export type Scope = Omit<LogSearchQuery, "pods" | "text" | "level"> & {
  readonly pods: string | readonly string[] | null;
};

function podCondition(field: string, pods: string | readonly string[]): Condition {
  if (typeof pods === "string") return conditionOn(field, (name) => ({ regexp: { [name]: pods } }), [podWords(pods)]);
  const exact = anyOf([baseField(field), `${baseField(field)}.keyword`].map((name) => ({ terms: { [name]: pods } })));
  return { exact, inText: exact };
}

function scopeConditions({ namespace, pods, cluster }: Scope, layout: Layout): readonly Condition[] {
  return [
    ...(namespace === null ? [] : [oneOf(layout.namespace, [namespace])]),
    ...(cluster === null ? [] : [oneOf(cluster.label, cluster.values)]),
    ...(pods === null ? [] : [podCondition(layout.pod, pods)]),
  ];
}

/** Matches those results of `buildQuery` that certainly belong to the scope. Only these are counted by the server. */
export function exactScopeFilter(scope: Scope, layout: Layout): JsonObject {
  return { bool: { filter: scopeConditions(scope, layout).map(({ exact }) => exact) } };
}

/** Everything is a filter, so `more` cannot widen the scope. */
export function buildQuery(scope: Scope, layout: Layout, more: readonly JsonObject[] = []): JsonObject {
  const { time, indexes, namespace, earlier, earlierTimes } = layout;
  const filter: readonly JsonObject[] = [
    { range: { [time]: { gte: scope.fromMs, lt: scope.untilMs, format: "epoch_millis" } } },
    ...(indexes === null ? [] : [{ terms: { _index: indexes } }]),
    ...(earlier === null ? [] : [exists(namespace)]),
    ...scopeConditions(scope, layout).map(({ exact, inText }) => anyOf([exact, inText])),
    ...more,
  ];
  return { bool: { filter, must_not: [...(earlier ?? []), ...earlierTimes].map(exists) } };
}
