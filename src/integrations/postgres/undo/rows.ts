// Reads rows as exact text, by values that are bound as one JSON array of arrays.

import type { SqlRow } from "../../../core/sql/output.ts";
import { quoteName } from "../../../core/sql/quote-name.ts";
import { pickColumns, savedRowLimits, type TableShape } from "../../../core/sql/saved-rows.ts";
import { exactValueSettings } from "../exact-values.ts";
import { QueryError } from "../query-error.ts";
import { ownStatementMs, type Transaction } from "../write/transaction.ts";

/** Each row of the parameter is `saved.v`. */
export const savedSource = (parameter: number): string => `pg_catalog.jsonb_array_elements($${parameter}) saved (v)`;

/** The values of a bound row that has these columns, each with its type. */
export const savedValues = ({ columns }: TableShape, names: readonly string[]): readonly string[] =>
  names.map((wanted, at) => `(saved.v->>${at})::${columns.find(({ name }) => name === wanted)?.type}`);

export const matching = (names: readonly string[], values: readonly string[]): string =>
  names.map((name, at) => `t.${quoteName(name)} = ${values[at]}`).join(" AND ");

export const rowId = (values: SqlRow | null): string => JSON.stringify(values);

export const countBytes = (row: SqlRow | null): number =>
  (row ?? []).reduce((total, value) => total + Buffer.byteLength(value ?? ""), 0);

/** It uses the login's `search_path`, where the operators of an extension's type are. `others` are its `$2`. */
export async function selectFor(
  transaction: Transaction,
  text: string,
  bound: readonly SqlRow[],
  {
    others,
    beyondLimit = "fail",
  }: Pick<Wanted, "beyondLimit"> & { readonly others?: readonly SqlRow[] | undefined } = {},
): Promise<readonly SqlRow[]> {
  if (bound.length === 0) return [];
  // The protocol adds four bytes to each value.
  const limits = { maxRows: savedRowLimits.maxRows, maxBytes: 3 * savedRowLimits.maxBytes, withinMs: ownStatementMs };
  const values = (others === undefined ? [bound] : [bound, others]).map((rows) => JSON.stringify(rows));
  const options = { ...limits, values, beyondLimit, settings: exactValueSettings };
  const { rows, cutBy } = await transaction.queryAsLogin(text, options);
  if (cutBy) throw new QueryError("too-large");
  return rows;
}

/** A statement returns its keys in the session's formats. This gives them in the exact ones, in the same order. */
export function toExactKeys(transaction: Transaction, shape: TableShape, keys: readonly SqlRow[]) {
  return selectFor(transaction, `SELECT ${savedValues(shape, shape.key).join(", ")} FROM ${savedSource(1)}`, keys);
}

interface Wanted {
  readonly bound: readonly SqlRow[];
  /** Default: the bound values are the key. */
  readonly condition?: string;
  readonly lock?: "FOR UPDATE OF t";
  /** With both, too large a result throws. With `skip`, the transaction can go on. */
  readonly beyondLimit?: "fail" | "skip";
}

/** Returns the rows by the `rowId` of their key. */
export async function readRows(
  transaction: Transaction,
  shape: TableShape,
  { bound, condition = matching(shape.key, savedValues(shape, shape.key)), lock, ...options }: Wanted,
): Promise<ReadonlyMap<string, SqlRow>> {
  const columns = shape.columns.map(({ name }) => `t.${quoteName(name)}`).join(", ");
  const text = `SELECT ${columns} FROM ${savedSource(1)} JOIN ${shape.name} t ON ${condition} ${lock ?? ""}`;
  const keyOf = pickColumns(shape, shape.key);
  return new Map((await selectFor(transaction, text, bound, options)).map((row) => [rowId(keyOf(row)), row]));
}
