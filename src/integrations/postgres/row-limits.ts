// Shares the limits on returned rows among the statements of one request.

import type { SqlRows } from "../../core/sql/output.ts";

export interface RowLimits {
  readonly maxRows: number;
  readonly maxBytes: number;
}

export function subtractRows({ maxRows, maxBytes }: RowLimits, { rows }: SqlRows): RowLimits {
  const bytes = rows.flat().reduce((total, value) => total + Buffer.byteLength(value ?? "") + lengthBytes, 0);
  return { maxRows: maxRows - rows.length, maxBytes: Math.max(0, maxBytes - bytes) };
}

/** The server sends each value with its length, and the limit counts that too. */
const lengthBytes = 4;
