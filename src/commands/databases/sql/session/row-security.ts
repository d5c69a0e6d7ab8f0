// Checks `--login-view`, and names the ways on for a write to which row security applies.

import type { DatabaseEntry } from "../../../../core/config/databases.ts";
import { type Refusal, withFixes, withHint } from "../../../../core/refusal.ts";
import type { SqlInput, SqlKind } from "../../../../core/sql/input.ts";
import { formatWaysOn, mayAddAsOwner, needsAllRows, refuseFiltered } from "../../../../core/sql/row-security.ts";
import { refuseWith } from "../limits.ts";

export function checkLoginView(
  { loginView }: { readonly loginView?: boolean | undefined },
  kinds: readonly SqlKind[],
): Refusal | null {
  if (!loginView || kinds.some((kind) => kind !== "read")) return null;
  return refuseWith({ loginView: null }, "A read always sees what its login sees, so it takes no --login-view.", "");
}

/** The bot would override the script's value, and the card would show one that does not hold. */
export function checkStaysOff(input: SqlInput): Refusal | null {
  const isOn = /^(on|true|1)$/i.test(input.settings?.row_security ?? "");
  if (!isOn || input.kind === "read" || !needsAllRows(input)) return null;
  return refuseFiltered("The script turns row_security on, so it might see only some of the rows.");
}

/** Returns any other refusal as it is. */
export function withWaysOn(refusal: Refusal, entry: DatabaseEntry, input: SqlInput): Refusal {
  if (refusal.cause !== "row-security") return refusal;

  const advised = withHint(formatWaysOn(entry, input), refusal);
  if (input.name !== undefined) return { ...advised, byOthers: true };
  return withFixes([...(mayAddAsOwner(entry, input) ? [{ asOwner: "" }] : []), { loginView: "" }], advised);
}
