// Checks `--login-view`, and names the ways on for a write to which row security applies.

import type { DatabaseEntry } from "../../../../core/config/databases.ts";
import { type Refusal, withFixes, withHint } from "../../../../core/refusal.ts";
import type { SqlInput, SqlKind } from "../../../../core/sql/input.ts";
import type { SqlInspection } from "../../../../core/sql/inspection.ts";
import {
  formatWaysOn,
  mayAddAsOwner,
  needsAllRows,
  refuseFiltered,
  setsTenant,
} from "../../../../core/sql/row-security.ts";
import { visible } from "../../../../core/text/visible.ts";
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

/** A copy of one tenant's rows, followed by a DROP, would lose those of the others. */
export function checkDropsWithTenant(input: SqlInput, { findings }: SqlInspection): Refusal | null {
  const emptied = input.tables.filter(({ operation }) => operation === "drop" || operation === "truncate");
  const [lost] = [...emptied.map(({ name }) => name), ...(input.lostData ?? [])];
  const isUnaware = setsTenant(input) && !input.loginView && !input.asOwner;
  if (lost === undefined || !isUnaware || !findings.hasRowSecurity) return null;
  return refuseFiltered(`It sees only one tenant's rows, but deletes all data of ${visible(lost)}.`);
}

/** Returns any other refusal as it is. */
export function withWaysOn(refusal: Refusal, entry: DatabaseEntry, input: SqlInput): Refusal {
  if (refusal.cause !== "row-security") return refusal;

  const advised = withHint(formatWaysOn(entry, input), refusal);
  if (input.name !== undefined) return { ...advised, byOthers: true };
  return withFixes([...(mayAddAsOwner(entry, input) ? [{ asOwner: "" }] : []), { loginView: "" }], advised);
}
