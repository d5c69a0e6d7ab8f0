// Says which requests no halt holds. Settings go on, or nobody could lift it, and so do people's reads.

import { type Change, changesOnlySettings } from "./plan.ts";
import { findSql, isDefinerRead, isSqlRead } from "./sql.ts";

type Held = {
  readonly plan: { readonly changes: readonly Change[] };
  readonly requester: { readonly agent?: unknown };
};

export const runsDuringHalt = ({ plan, requester }: Held): boolean =>
  changesOnlySettings(plan) ||
  (requester.agent === undefined && isSqlRead(plan.changes) && !isDefinerRead(findSql(plan.changes) ?? {}));
