// Finds out for each index which fields hold a line's time, namespace and pod.
// Source: elastic.co/docs/api/doc/elasticsearch, “Get the field capabilities”.
import { type Json, listAt, mapAt } from "../../core/json/json.ts";
import type { LogSearchResult } from "../../core/ports/log-search.ts";
import { detailOf, isRefusal, type Refusal, refuse, withCause } from "../../core/refusal.ts";
import {
  type ConfiguredFields,
  type Fields,
  layoutsAmong,
  levelFieldsAmong,
  refuseLackingField,
} from "../system/log-fields.ts";

export interface Layout extends Fields {
  /** What is searched, as configured. */
  readonly pattern: string;
  /** The indexes of the pattern that have this layout. null means all. */
  readonly indexes: readonly string[] | null;
  readonly time: string;
  /** The time fields that take precedence over `time`. The lines of this layout have none of them. */
  readonly earlierTimes: readonly string[];
  /** The other fields of the index that only a shipper writes a namespace to. */
  readonly otherNamespaces: readonly string[];
}

/** Vector writes `timestamp` unless it writes to a data stream. */
export const defaultTimeFields = ["@timestamp", "timestamp"];
/** Container runtimes and many programs write this field in addition, so it counts only in an index without the others. */
export const fallbackTimeField = "time";

export interface LayoutQuery {
  readonly title: string;
  readonly pattern: string;
  readonly named: ConfiguredFields;
  readonly timeField: string | undefined;
}

/** `capabilities` is the answer of `_field_caps` with `include_unmapped`. */
export function detectLayouts(
  capabilities: Json,
  layoutQuery: LayoutQuery,
): LogSearchResult<readonly Layout[]> | Refusal {
  const { title, pattern, named } = layoutQuery;
  const all = listAt(capabilities, "indices").map(String);
  if (all.length === 0) return noIndex(title, pattern);
  const types = typesByIndex(capabilities, all);
  const known = new Set([...types.values()].flatMap((fields) => [...fields.keys()]));
  const overall = layoutsAmong(title, { known, are: "keys" }, named);
  if (isRefusal(overall)) return overall;
  const levels = levelFieldsAmong(known, named);
  // An index that has none of the fields has no line yet.
  const perIndex = [...types]
    .filter(([, fields]) => fields.size > 0)
    .map(([index, fields]) => ({ index, layouts: layoutsOfIndex(fields, layoutQuery) }));
  const refusals = perIndex.flatMap(({ layouts }) => (isRefusal(layouts) ? [layouts] : []));
  const searchable = perIndex.flatMap(({ index, layouts }) =>
    isRefusal(layouts) ? [] : layouts.map((layout) => ({ index, layout })),
  );
  const found = [...Map.groupBy(searchable, ({ layout }) => JSON.stringify(layout)).values()].flatMap((group) => {
    const indexes = group.length === all.length ? null : group.map(({ index }) => index);
    return group.slice(0, 1).map(({ layout }) => ({ ...layout, levels, pattern, indexes }));
  });
  // Prefer the refusal of an index that lacks only a time field, because that is the easiest to fix.
  const nearest = refusals.find(({ cause }) => cause === "no-time-field") ?? refusals[0];
  if (found.length === 0) return nearest ?? noIndex(title, pattern);
  const groups = [...Map.groupBy(refusals, ({ message }) => message).values()];
  return { found, warnings: groups.flatMap((group) => unsearchedWarning(title, group)) };
}

/** Index → field → type. */
function typesByIndex(capabilities: Json, all: readonly string[]): ReadonlyMap<string, ReadonlyMap<string, string>> {
  const types = new Map(all.map((index) => [index, new Map<string, string>()]));
  for (const [field, byType] of Object.entries(mapAt(capabilities, "fields")))
    for (const [type, capability] of Object.entries(mapAt(byType))) {
      if (["unmapped", "object", "nested"].includes(type)) continue;
      // The indexes are listed only where they differ.
      const listed = listAt(capability, "indices").map(String);
      for (const index of listed.length === 0 ? all : listed) types.get(index)?.set(field, type);
    }
  return types;
}

function layoutsOfIndex(types: ReadonlyMap<string, string>, { title, named, timeField }: LayoutQuery) {
  // A line without the level field has its level in its text.
  const { level: _level, ...place } = named;
  const layouts = layoutsAmong(title, { known: new Set(types.keys()), are: "keys" }, place);
  if (isRefusal(layouts)) return layouts;
  const dates = (fields: readonly string[]) => fields.filter((field) => types.get(field)?.startsWith("date"));
  const usual = dates(defaultTimeFields).length > 0 ? defaultTimeFields : [fallbackTimeField];
  const times = dates(timeField === undefined ? usual : [timeField]);
  if (times.length === 0) return noTime(title, timeField);
  const shipperNamespaces = layouts
    .map(({ namespace }) => namespace)
    .filter((field) => field.startsWith("kubernetes."));
  return layouts.flatMap((layout) =>
    times.map((time, index) => ({
      ...layout,
      levels: [],
      time,
      earlierTimes: times.slice(0, index),
      otherNamespaces: shipperNamespaces.filter((field) => field !== layout.namespace),
    })),
  );
}

/** Names no index, because an index may be named after another team's namespace. */
function unsearchedWarning(title: string, group: readonly Refusal[]): readonly string[] {
  const [first] = group;
  if (first === undefined) return [];
  const field = detailOf(first, "lacking-field");
  const why = field === undefined ? first.message : `${title} has ${field.lacks} there.`;
  const indexes = group.length === 1 ? "1 index was" : `${group.length} indexes were`;
  return [`${indexes} not searched: ${why} ${first.hint.replace(/\.$/, "")}, or narrows index.`];
}

export function noIndex(title: string, pattern: string): Refusal {
  const hint = "The admin of the bot names the indexes or data streams in the configuration, as index.";
  return refuse("target-refuses", `${title} has no index that fits ${pattern}, or the bot may not see it.`, hint);
}

function noTime(title: string, field: string | undefined): Refusal {
  const lacks = field === undefined ? "no date field that says a line's time" : `no date field “${field}”`;
  const hint = "The admin of the bot names the right one in the configuration, as timeField.";
  return withCause("no-time-field", refuseLackingField(title, lacks, hint));
}
