// Decides which functions are code whose effect can't be seen, and which the planner must not call.

import { refusedFunction, writesUncounted } from "../statements/functions.ts";
import type { CatalogFunction } from "./catalog.ts";

/** Of PostgreSQL's own extensions: volatile, and they change nothing. */
const harmlessVolatile =
  /^(?:uuid_generate_v(?:1|1mc|4)|gen_random_(?:uuid|bytes)|gen_salt|pg_stat_statements(?:_info)?)$/;

/** An admin installed it, so its label is believed. Anybody else's IMMUTABLE function may call one that writes. */
function isTrusted({ name, volatility, isBuiltIn, isInstalled, isCompiled, isDefiner }: CatalogFunction): boolean {
  if (isBuiltIn) return true;
  if (!isInstalled || isDefiner) return false;
  return volatility === "i" || (isCompiled && (volatility === "s" || harmlessVolatile.test(name)));
}

/** They read tables and views that a string names, so the bot can't follow them. */
const readsByName = /^(?:table|schema|database)_to_xml(?:_and_xmlschema)?$/;

/** The parser has judged the built-in functions that the text names, but not those in a view. */
export function isHidden(
  found: CatalogFunction,
  { place, login }: { place: string; login: "read" | "write" },
): boolean {
  if (found.isBuiltIn && readsByName.test(found.name)) return true;
  if (found.isBuiltIn) return place !== "" && (refusedFunction(found.name, 0) !== null || writesUncounted(found.name));
  if (isTrusted(found)) return false;
  // A read-only transaction holds the others to their label. An aggregate is IMMUTABLE whatever it calls.
  return login === "write" || found.volatility === "v" || found.isDefiner || found.isAggregate;
}

/** Stable only because of the clock, the time zone or the locale. Others, such as `table_to_xml`, read data. */
const readsNoData = new RegExp(
  `^(?:${[
    "now|(?:statement|transaction)_timestamp|age|date|time|timetz|timestamp|timestamptz|timezone|overlaps|extract",
    "date_(?:part|trunc|add|subtract)|make_timestamptz|generate_series|to_(?:char|date|number|timestamp)|money|numeric",
    "concat|concat_ws|format|length|quote_(?:literal|nullable)|array_to_string|convert(?:_from|_to)?|unaccent",
    "(?:to|row_to|array_to)_jsonb?|jsonb?_[a-z_]+|[a-z]*_?to_ts(?:vector|query)|ts_headline|current_(?:user|database)",
  ].join("|")})$`,
);

/** The planner calls immutable functions, and stable ones for its estimates. It inlines functions written in SQL. */
export function isSafeToPlan(found: CatalogFunction): boolean {
  return isTrusted(found) && (found.volatility !== "s" || readsNoData.test(found.name));
}
