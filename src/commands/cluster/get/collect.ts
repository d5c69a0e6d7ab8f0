// Collects the objects of a `get` within its limits. They leave this file only redacted.

import { mapInSlices, timeSlices } from "../../../core/async/event-loop.ts";
import { type JsonObject, mapAt } from "../../../core/json/json.ts";
import type { Kind } from "../../../core/kube/kube.ts";
import { isBuiltInGroup } from "../../../core/policy/built-in-groups.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import type { Template } from "../../../kubernetes/jsonpath/parse.ts";
import { type Projection, project, projectionOf } from "../../../kubernetes/jsonpath/projection.ts";
import { createRedactor, type Redactor } from "../../../kubernetes/print/redact.ts";
import { mayPrintHidden, redactCells } from "../../../kubernetes/print/redact-cells.ts";
import { sortByPath } from "../../../kubernetes/print/sort.ts";
import { probeTest, toSelectors } from "../../../kubernetes/selectors/typed.ts";
import { type Page, type PageQuery, readPages } from "./pages.ts";
import { type GetArgs, isTable, isWide, maxObjects, printsLabels, usesFields } from "./params.ts";
import { checkFields, type Reading } from "./policy.ts";
import type { Wanted } from "./wanted.ts";

export interface Item extends Required<Page["rows"][number]> {
  readonly kind: Kind;
  readonly columns: Page["columns"];
}

export interface Listing {
  items: Item[];
  /** At least so many objects are beyond the limit. */
  remaining: number;
  readonly onlyIn: Map<Kind, readonly string[]>;
  readonly missing: Wanted[];
  readonly forbidden: { readonly wanted: Wanted; readonly refusal: Refusal }[];
}

interface Collector extends Reading {
  readonly listing: Listing;
  readonly limit: number;
  readonly redactor: Redactor;
  readonly projection: Projection;
  readonly isProbed: ReturnType<typeof probeTest>;
  keptChars: number;
}

const pageSize = 250;
/** A Secret may have a megabyte, and a page of them is masked at once. */
const secretsPageSize = 20;
/** Some custom resources are large, such as scan reports and Argo CD's apps. */
const customPageSize = 50;
const maxKeptChars = 10_000_000;
const narrow = "Narrow it with -n, -l or --field-selector";

export async function collect(reading: Reading, all: readonly Wanted[], limit: number): Promise<Listing | Refusal> {
  const { args } = reading;
  const listing: Listing = { items: [], remaining: 0, onlyIn: new Map(), missing: [], forbidden: [] };
  const redactor = createRedactor();
  const collector: Collector = {
    ...reading,
    listing,
    redactor,
    limit: args.sortBy === undefined ? limit : maxObjects,
    projection: neededFields(args, all),
    isProbed: probeTest(args),
    keptChars: 0,
  };
  for (const wanted of all) {
    const before = listing.items.length;
    const refusal = await collectOne(collector, wanted);
    if (refusal !== null && refusal.code !== "cluster-forbids") return refusal;
    if (refusal !== null) {
      listing.items.length = before;
      if (listing.forbidden.push({ wanted, refusal }) === all.length) return refusal;
    } else if (listing.remaining > 0) break;
    else if (wanted.name !== undefined && listing.items.length === before) listing.missing.push(wanted);
  }
  if (args.sortBy !== undefined && listing.remaining > 0)
    return refuse("too-long", `The bot sorts up to ${maxObjects} objects, and there are more.`, `${narrow}.`);
  const items = await mapInSlices(listing.items, (item) => ({
    ...item,
    cells: item.cells.map(redactor.text),
    object: redactor.object(item.object),
  }));
  const sorted = args.sortBy === undefined ? items : await sortByPath(items, args.sortBy);
  if (isRefusal(sorted)) return sorted;
  return { ...listing, items: sorted.slice(0, limit), remaining: Math.max(listing.remaining, sorted.length - limit) };
}

async function collectOne(collector: Collector, wanted: Wanted): Promise<Refusal | null> {
  const { listing, isProbed } = collector;
  const { kind, name } = wanted;
  const pause = timeSlices();
  for await (const page of readPages(collector.cluster, toQuery(collector, wanted))) {
    if (isRefusal(page)) return page;
    if (page.onlyIn !== undefined) listing.onlyIn.set(kind, page.onlyIn);
    for (const [at, row] of page.rows.entries()) {
      await pause();
      const object = collector.redactor.hideEmbedded(row.object ?? {});
      // Some extension servers ignore a selector for the name.
      if ((name !== undefined && row.name !== name) || isProbed?.(object)) continue;
      if (listing.items.length === collector.limit) {
        listing.remaining = isProbed === null ? page.rows.length - at + page.remaining : 1;
        return null;
      }
      const cells = checksCells(collector.args, kind)
        ? redactCells(
            row.cells,
            withoutManagedFields(row.object ?? {}),
            collector.redactor.object(withoutManagedFields(object)),
          )
        : row.cells;
      const refusal = keep(collector, { ...row, cells, object, kind, columns: page.columns });
      if (refusal !== null) return refusal;
    }
  }
  return null;
}

const checksCells = (args: GetArgs, kind: Kind): boolean =>
  isTable(args) && mayPrintHidden(kind, isWide(args) ? "wide" : "normal");

function objectsPerPage({ kind, group }: Kind): number {
  if (kind === "Secret") return secretsPageSize;
  return isBuiltInGroup(group) ? pageSize : customPageSize;
}

function toQuery({ args, limit, isProbed }: Collector, { kind, namespace, name }: Wanted): PageQuery {
  const withObjects = usesFields(args) || isProbed !== null || checksCells(args, kind);
  return {
    kind,
    namespace,
    ...(name === undefined ? {} : { name }),
    ...toSelectors(args),
    withObjects,
    forDisplay: true,
    limit: Math.min(withObjects ? objectsPerPage(kind) : pageSize, limit + 1),
    form: isTable(args) || !withObjects ? "table" : "objects",
  };
}

function keep(collector: Collector, item: Item): Refusal | null {
  const { args, projection, listing } = collector;
  const denied = usesFields(args) ? checkFields(collector, item) : null;
  if (denied !== null) return denied;
  const whole = isPrintedWhole(args) ? withoutManagedFields(item.object) : item.object;
  const object = usesFields(args) ? project(whole, projection) : {};
  listing.items.push({ ...item, object });
  collector.keptChars += JSON.stringify([object, item.cells]).length;
  if (collector.keptChars <= maxKeptChars) return null;
  return refuse(
    "too-long",
    "These objects have more than 10 MB.",
    `${narrow}, or choose fields with -o custom-columns.`,
  );
}

const isPrintedWhole = ({ output }: GetArgs): boolean => ["yaml", "json", "describe"].includes(output?.format ?? "");

export function withoutManagedFields(object: JsonObject): JsonObject {
  const { managedFields: _fields, ...metadata } = mapAt(object, "metadata");
  return { ...object, metadata };
}

/** kubectl prints one named object by itself, and anything else as a List. */
export const isSingle = (all: readonly Wanted[]): boolean => all.length === 1 && all[0]?.name !== undefined;

function neededFields(args: GetArgs, all: readonly Wanted[]): Projection {
  const { output, sortBy } = args;
  // An object's names stay readable even if a Secret holds the same text, so redaction needs them.
  const metadata = ["name", "namespace", ...(printsLabels(args) ? ["labels"] : [])];
  const fields: Template = [
    ...metadata.map((key) => ["metadata", key].map((name) => ({ kind: "field", name }) as const)),
    ...(sortBy === undefined ? [] : [sortBy]),
    ...(output?.format === "custom-columns" ? output.paths : []),
    ...(isPrintedWhole(args) ? [[]] : []),
  ].map((path) => ({ path }));
  const template = output?.format === "jsonpath" ? output.template : [];
  return isSingle(all) ? projectionOf([...fields, ...template]) : projectionOf(fields, template);
}
