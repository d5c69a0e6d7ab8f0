// Reads each row that a write has touched twice: in its own transaction, and in one that can't see the write yet.
// The write has locked these rows, so the second one sees exactly what was replaced.

import { distinctBy } from "../../../core/lists.ts";
import type { SqlRow } from "../../../core/sql/output.ts";
import { type ChangedTable, pickColumns, type RowChange, savedRowLimits } from "../../../core/sql/saved-rows.ts";
import { QueryError } from "../query-error.ts";
import type { Transaction } from "../write/transaction.ts";
import type { Operation } from "./catalog.ts";
import type { PlannedTable, SavingPlan } from "./plan.ts";
import { countBytes, matching, readRows, rowId, savedValues, toExactKeys } from "./rows.ts";

/** A key that a statement returned. */
export interface Touch {
  readonly table: string;
  readonly key: SqlRow;
  readonly operation: Operation | "upsert";
}

interface Image extends RowChange {
  /** Of the statements, in their order. Empty if only a cascade reached it. */
  readonly operations: readonly Touch["operation"][];
}

type Found = readonly (readonly [id: string, image: Image])[];

interface Transactions {
  readonly own: Transaction;
  readonly other: Transaction;
}

/** By table, and by the `rowId` of the key. */
export type Images = ReadonlyMap<PlannedTable, ReadonlyMap<string, Image>>;

export async function readImages(from: Transactions, plan: SavingPlan, touches: readonly Touch[]): Promise<Images> {
  const images = new Map<PlannedTable, Map<string, Image>>();
  const deletions: { readonly parent: PlannedTable; readonly rows: readonly SqlRow[] }[] = [];
  let bytes = 0;
  const add = (table: PlannedTable, found: Found): void => {
    const known = images.get(table) ?? new Map<string, Image>();
    const added = found.filter(([id]) => !known.has(id));
    images.set(table, known);
    for (const [id, image] of added) {
      known.set(id, image);
      bytes += countBytes(image.before) + countBytes(image.after);
    }
    if (bytes > savedRowLimits.maxBytes) throw new QueryError("too-large");
    const rows = added.flatMap(([, image]) => (image.before !== null && wasDeleted(image) ? [image.before] : []));
    if (rows.length > 0) deletions.push({ parent: table, rows });
  };
  const byTable = Map.groupBy(touches, ({ table }) => table);
  for (const [id, table] of plan.tables) add(table, await readTouched(from, table, byTable.get(id) ?? []));
  // The list grows by one level of cascades after the other.
  for (const { parent, rows } of deletions)
    for (const { table, columns, referenced } of parent.cascades) {
      const child = plan.tables.get(table);
      const condition = matching(columns, savedValues(parent.shape, referenced));
      const bound = rows.map(pickColumns(parent.shape, referenced));
      if (child !== undefined) add(child, await readChildren(from, child, { condition, bound }));
    }
  return images;
}

/** Of a row that existed before. It may have been inserted again. */
const wasDeleted = ({ after, operations }: Image): boolean =>
  after === null || operations.includes("delete") || operations.includes("insert");

async function readTouched(
  { own, other }: Transactions,
  { shape }: PlannedTable,
  touches: readonly Touch[],
): Promise<Found> {
  const returned = touches.map(({ key }) => key);
  const keys = await toExactKeys(own, shape, returned);
  const bound = distinctBy(keys, rowId);
  const before = await readRows(other, shape, { bound });
  const after = await readRows(own, shape, { bound, beyondLimit: "skip" });
  return [...Map.groupBy(touches, (_, at) => rowId(keys[at] ?? null))].map(([id, ofRow]) => [
    id,
    { before: before.get(id) ?? null, after: after.get(id) ?? null, operations: ofRow.map((one) => one.operation) },
  ]);
}

async function readChildren(
  { own, other }: Transactions,
  { shape }: PlannedTable,
  wanted: Parameters<typeof readRows>[2],
): Promise<Found> {
  const before = await readRows(other, shape, wanted);
  const bound = [...before.values()].map(pickColumns(shape, shape.key));
  const after = await readRows(own, shape, { bound, beyondLimit: "skip" });
  return [...before].map(([id, row]) => [id, { before: row, after: after.get(id) ?? null, operations: [] }]);
}

/**
 * Whether the images explain all `total` changes that the database counted. Several cascades can change one row, which
 * its images don't show. That is granted only if neither code nor row security could hide another row in that number.
 */
export function explainAll(
  images: Images,
  plan: SavingPlan,
  counted: { total: number; hasHiddenCode: boolean },
): boolean {
  const tables = [...plan.tables.values()];
  const isStrict = counted.hasHiddenCode || tables.some(({ hasRowSecurity }) => hasRowSecurity);
  let least = 0;
  let unseen = 0;
  for (const [id, table] of plan.tables) {
    const cascades = tables.flatMap((parent) => parent.cascades).filter((cascade) => cascade.table === id);
    for (const { before, after, operations } of images.get(table)?.values() ?? []) {
      const hasNewKey = before === null && (operations[0] === "update" || operations[0] === "delete");
      const isByCascade = operations.length === 0 || (after === null && operations.at(-1) !== "delete");
      if (hasNewKey || (isByCascade && cascades.length === 0)) return false;
      least += operations.length + Number(isByCascade);
      unseen += cascades.length * (operations.length + 1) - Number(isByCascade);
    }
  }
  return counted.total >= least && counted.total <= least + (isStrict ? 0 : unseen);
}

export function toChangedTables(images: Images): readonly ChangedTable[] {
  return [...images].flatMap(([{ shape }, ofTable]) => {
    const rows = [...ofTable.values()].flatMap(({ before, after }) =>
      rowId(before) === rowId(after) ? [] : { before, after },
    );
    return rows.length === 0 ? [] : { ...shape, rows };
  });
}
