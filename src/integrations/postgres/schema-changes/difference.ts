// Tells from a transaction's old and new rows of the catalog which objects it created, changed and dropped.

import { distinct } from "../../../core/lists.ts";
import type { SchemaChange } from "../../../core/sql/schema-changes.ts";
import type { CatalogRow } from "./rows.ts";

type Rows = readonly CatalogRow[];

interface Change extends SchemaChange, Pick<CatalogRow, "partOf" | "indexOf"> {}

/** Tables and their like come first, so that a shortened list names them. */
const leadingTypes = /^(?:schema|extension|table|view|materialized view|foreign table) /;

export function listChanges(oldRows: Rows, newRows: Rows): readonly SchemaChange[] {
  const before = Map.groupBy(oldRows, ({ key }) => key);
  const after = Map.groupBy(newRows, ({ key }) => key);
  const changes = new Map<string, Change>();
  for (const key of new Set([...before.keys(), ...after.keys()])) {
    const change = compareObject(before.get(key) ?? [], after.get(key) ?? []);
    if (change !== null) changes.set(key, change);
  }

  const own = [...changes.values()].filter((change) => !followsFromAnother(change, changes));
  const rank = ({ object }: SchemaChange): string => `${leadingTypes.test(object) ? 0 : 1}${object}`;
  return joinRecreated(own).toSorted((a, b) => (rank(a) < rank(b) ? -1 : 1));
}

function compareObject(before: Rows, after: Rows): Change | null {
  const row = after[0] ?? before[0];
  if (row === undefined) return null;
  const { object, partOf, indexOf } = row;

  const existed = before.some(({ source }) => source.isObject);
  const exists = after.some(({ source }) => source.isObject);
  if (existed !== exists) return { kind: exists ? "created" : "dropped", object, partOf, indexOf, aspects: [] };

  const names = distinct([...before, ...after].flatMap(({ source }) => Object.keys(source.aspects)));
  const differing = names.filter((aspect) => joinHashes(before, aspect) !== joinHashes(after, aspect));
  const aspects = differing.map((aspect) => (aspect === "name" ? `was ${before[0]?.object}` : aspect));
  return aspects.length === 0 ? null : { kind: "changed", object, partOf, indexOf, aspects };
}

function joinHashes(rows: Rows, aspect: string): string {
  const hashes = rows.map((row) => row.hashes[Object.keys(row.source.aspects).indexOf(aspect)] ?? "");
  return hashes
    .filter((hash) => hash !== "")
    .toSorted()
    .join();
}

/** Such as the columns of a new table, or the new owner of a table's indexes. */
function followsFromAnother(change: Change, all: ReadonlyMap<string, Change>): boolean {
  const whole = all.get(change.partOf ?? "");
  if (change.kind !== "changed") return whole?.kind === change.kind;
  if (whole !== undefined && whole.kind !== "changed") return true;
  // A table has a type of its name, and a type has one for its arrays.
  if (whole !== undefined && /^(?:composite )?type /.test(change.object)) return true;

  // A column's comment or grants are its own.
  const isPassedOn = (aspect: string): boolean => /^(?:owner|schema|storage)$/.test(aspect);
  const table = all.get(change.indexOf ?? "") ?? whole;
  return change.aspects.every((aspect) => isPassedOn(aspect) && table?.aspects.includes(aspect) === true);
}

function joinRecreated(changes: readonly SchemaChange[]): readonly SchemaChange[] {
  const named = (wanted: SchemaChange["kind"]): ReadonlySet<string> =>
    new Set(changes.filter(({ kind }) => kind === wanted).map(({ object }) => object));
  const dropped = named("dropped");
  const recreated = new Set([...named("created")].filter((object) => dropped.has(object)));

  return changes.flatMap(({ kind, object, aspects }): readonly SchemaChange[] => {
    if (!recreated.has(object) || kind === "changed") return [{ kind, object, aspects }];
    return kind === "created" ? [{ kind: "recreated", object, aspects }] : [];
  });
}
