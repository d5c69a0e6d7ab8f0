// Checks the flags `--rows`, `--write` and `--json` against the SQL that they go with.

import type { SqlKind } from "../../../core/records/sql.ts";
import type { Refusal } from "../../../core/refusal.ts";
import type { SqlStatement } from "../../../core/sql/statements.ts";
import { refuseWith } from "./limits.ts";

export interface ResultFlags {
  readonly rows?: number | undefined;
  readonly write?: boolean | undefined;
  readonly json?: boolean | undefined;
}

/** Only the requester knows whether a function is meant to write: most that only read are VOLATILE too. */
export function addedKinds({ write }: ResultFlags, statements: readonly SqlStatement[]): readonly SqlKind[] {
  return write && statements.some(({ kind, functions }) => kind === "read" && functions.length > 0) ? ["write"] : [];
}

export function checkResultFlags(
  { rows, maxRows, write, json }: ResultFlags & { readonly maxRows: number | undefined },
  kinds: readonly SqlKind[],
): Refusal | null {
  const isRead = kinds.every((kind) => kind === "read");
  if (rows !== undefined && maxRows !== undefined && rows !== maxRows)
    return refuseWith({ maxRows: null }, "--rows and --max-rows differ.", "Give only one of them.");
  if (write && isRead)
    return refuseWith({ write: null }, "This SQL calls no function, so it is a read and not a write.", "");
  if (rows !== undefined && isRead)
    return refuseWith(
      { rows: null, maxRows: String(rows) },
      "--rows counts changed rows, and this is a read.",
      "If a function in it changes rows, add --write.",
    );
  if (json && !kinds.includes("read"))
    return refuseWith({ json: null }, "This SQL returns no rows for --json.", "Add RETURNING, or leave the flag out.");
  return null;
}
