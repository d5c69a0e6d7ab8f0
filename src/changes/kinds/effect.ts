// The lifecycle of a change in an outside system.

import type { Json } from "../../core/json/json.ts";
import type { EffectChange } from "../../core/records/plan.ts";
import { isStatement } from "../../core/records/statement.ts";
import type { ChangeKind } from "./kind.ts";
import { unconfirmedOrUnknown } from "./restored-ends.ts";

export const effectKind: ChangeKind<EffectChange> = {
  buttons: () => null,
  cancelLabel: () => null,
  onCancel: () => ({ does: "end-watch" }),
  canBeSuperseded: true,
  mayReopenAfterRestore: false,
  endAfterRestore: unconfirmedOrUnknown,
  isRepeatable: () => false,
  comparedContent,
  isReachedBy: () => false,
};

/** Pointing to a request with secret values would confirm a guess. Statements have keys of their own. */
function comparedContent(change: EffectChange): Json | null {
  return change.unshown !== undefined || isStatement(change) ? null : JSON.stringify(change);
}
