// Gives the values of a named query to its statements, and to its card.

import type { SqlInput } from "./input.ts";

/** A statement gets only the values that it uses. `undefined` stands for a lower `$n` that it skips. */
export function ownValues(used: readonly number[], values: SqlInput["values"] = []) {
  return values.slice(0, used.at(-1) ?? 0).map((value, index) => (used.includes(index + 1) ? value : undefined));
}

export const formatValues = ({ parameters = [], values = [] }: Pick<SqlInput, "parameters" | "values">): string[] =>
  values.map((value, at) => `$${at + 1} (${parameters[at]}) = ${value === null ? "NULL" : JSON.stringify(value)}`);
