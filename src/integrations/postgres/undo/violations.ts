// Finds the saved rows that a constraint would reject if an undo restored them now. It only reads.

import type { SqlRow } from "../../../core/sql/output.ts";
import { quoteName } from "../../../core/sql/quote-name.ts";
import { type ChangedTable, pickColumns } from "../../../core/sql/saved-rows.ts";
import type { Transaction } from "../write/transaction.ts";
import type { Constraint } from "./constraints.ts";
import { matching, rowId, savedSource, savedValues, selectFor } from "./rows.ts";

interface Question {
  readonly constraint: Constraint;
  readonly table: ChangedTable;
  /** All of the undo. */
  readonly tables: readonly ChangedTable[];
}

interface Condition {
  /** True for a rejected row, whose values are in `saved.v`. */
  readonly text: string;
  /** The rows of `$2`. */
  readonly others?: readonly SqlRow[];
}

/** Returns their indexes, and none where it can't tell. */
export async function findViolations(transaction: Transaction, question: Question): Promise<readonly number[]> {
  const { constraint, table } = question;
  const condition = isKnown(table, constraint.columns) ? toCondition(question) : null;
  if (condition === null) return [];

  const text = `SELECT saved.v->>${constraint.columns.length} FROM ${savedSource(1)} WHERE ${condition.text}`;
  const rows = await selectFor(transaction, text, listTested(question), { others: condition.others });
  return rows.map(([index]) => Number(index));
}

/** Whether the undo would give these columns their saved values. */
function isKnown({ columns, notRestored }: ChangedTable, names: readonly string[]): boolean {
  return names.every((name) => columns.some((column) => column.name === name) && !notRestored.includes(name));
}

/** Each has the values of the constraint's columns, and then its index. */
function listTested({ constraint, table }: Question): readonly SqlRow[] {
  const pick = pickColumns(table, constraint.columns);

  return table.rows.flatMap(({ before, after }, at) => {
    if (before === null) return [];

    // The server tests a check for each updated row, and a key only if it is whole and new.
    const values = pick(before);
    const isNew = after === null || rowId(pick(after)) !== rowId(values);
    const isTested = constraint.kind === "check" || (isNew && !values.includes(null));
    return isTested ? [[...values, String(at)]] : [];
  });
}

function toCondition({ constraint, table, tables }: Question): Condition | null {
  const values = savedValues(table, constraint.columns);

  switch (constraint.kind) {
    case "check": {
      const row = constraint.columns.map((name, at) => `${values[at]} AS ${quoteName(name)}`).join(", ");
      return { text: `EXISTS (SELECT FROM (SELECT ${row}) t WHERE NOT (${constraint.expression}))` };
    }
    case "unique": {
      // A row of the undo may free the value.
      const key = table.key.map((name) => `t.${quoteName(name)}`);
      const isOther = notAmongOthers(key, savedValues(table, table.key));
      return {
        text: `EXISTS (SELECT FROM ${table.name} t WHERE ${matching(constraint.columns, values)} AND ${isOther})`,
        others: table.rows.flatMap(({ after }) => (after === null ? [] : [pickColumns(table, table.key)(after)])),
      };
    }
    case "foreign-key": {
      const { parent, referenced } = constraint;
      const isMissing = `NOT EXISTS (SELECT FROM ${parent} t WHERE ${matching(referenced, values)})`;
      const restored = tables.find(({ name }) => name === parent);
      if (restored === undefined) return { text: isMissing };
      if (!isKnown(restored, referenced)) return null;

      const parents = restored.rows.map(({ before }) => pickColumns(restored, referenced)(before ?? []));
      return {
        text: `${isMissing} AND ${notAmongOthers(values, savedValues(restored, referenced))}`,
        others: parents.filter((key) => !key.includes(null)),
      };
    }
  }
}

const notAmongOthers = (values: readonly string[], others: readonly string[]): string =>
  `(${values.join(", ")}) NOT IN (SELECT ${others.join(", ")} FROM ${savedSource(2)})`;
