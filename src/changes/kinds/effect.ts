// The lifecycle of a change in an outside system.

import { pluginDifferences } from "../../core/config/plugins.ts";
import type { Json } from "../../core/json/json.ts";
import { isHttpCall } from "../../core/records/http-call.ts";
import { type EffectChange, effectChanges, type Plan } from "../../core/records/plan.ts";
import { isStatement } from "../../core/records/statement.ts";
import type { ChangeKind } from "./kind.ts";
import { lineDrift } from "./line-drift.ts";
import { unconfirmedOrUnknown } from "./restored-ends.ts";

export const effectKind: ChangeKind<EffectChange> = {
  alsoLocks: () => [],
  buttons: () => null,
  cancelLabel: () => null,
  onCancel: () => ({ does: "end-watch" }),
  canBeSuperseded: true,
  mayReopenAfterRestore: false,
  endAfterRestore: unconfirmedOrUnknown,
  // A plain HTTP call leaves no trace. The effect itself may forbid it too.
  maySendAgain: (change) => !isHttpCall(change),
  recoversDuringHalt: () => false,
  goalAwaitsPerson: () => false,
  goalIfUnwatched: () => "unconfirmed",
  isRepeatable: () => false,
  comparedContent,
  isReachedBy: () => false,
  drift: lineDrift,
  driftCauses: pluginDrift,
};

/** Pointing to a request with secret values would confirm a guess. Statements have keys of their own. */
function comparedContent(change: EffectChange): Json | null {
  return change.unshown !== undefined || isStatement(change) ? null : JSON.stringify(change);
}

function pluginDrift(before: Plan, after: Plan): readonly string[] {
  const was = effectChanges(before.changes)[0]?.plugin;
  const is = effectChanges(after.changes)[0]?.plugin;
  return was && is ? pluginDifferences(was, is).map((difference) => `the plugin ${is.name} ${difference}`) : [];
}
