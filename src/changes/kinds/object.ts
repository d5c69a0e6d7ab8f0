// The lifecycle of a change to a Kubernetes object.

import { type Json, mapAt } from "../../core/json/json.ts";
import { fullName } from "../../core/kube/kube.ts";
import type { PreviewedChange } from "../../core/records/object-change.ts";
import { objectChanges, type Plan } from "../../core/records/plan.ts";
import { fieldDifferences } from "../../kubernetes/diff.ts";
import { boundDifferences } from "../bound-fields.ts";
import { isChangeApplied } from "../is-applied.ts";
import { stopCanaryButton } from "./buttons.ts";
import type { ChangeKind } from "./kind.ts";
import { lineDrift } from "./line-drift.ts";
import { unconfirmedOrUnknown } from "./restored-ends.ts";
import { maySendObjectAgain } from "./send-again.ts";

export const objectKind: ChangeKind<PreviewedChange> = {
  alsoLocks: () => [],
  buttons: ({ id, state, plan }) =>
    state === "verifying" && plan.end?.canary !== undefined ? [stopCanaryButton(id)] : null,
  cancelLabel: () => null,
  onCancel: () => ({ does: "end-watch" }),
  canBeSuperseded: true,
  mayReopenAfterRestore: true,
  endAfterRestore: unconfirmedOrUnknown,
  maySendAgain: maySendObjectAgain,
  recoversDuringHalt: () => false,
  goalAwaitsPerson: () => false,
  goalIfUnwatched: () => "unconfirmed",
  isRepeatable: () => false,
  comparedContent,
  isReachedBy,
  drift: (before, after) => lineDrift(before, after, boundDifferences(before, after)),
  driftCauses: () => [],
};

function comparedContent({ object, operation, before, after }: PreviewedChange): Json {
  const fields = after && fieldDifferences(before, after).map((diff) => [diff.path, diff.after ?? null]);
  return [fullName(object), object.uid, operation, mapAt(before, "status"), fields];
}

function isReachedBy(wanted: Plan, done: Plan): boolean {
  const [changes, applied] = [objectChanges(wanted.changes), objectChanges(done.changes)];
  if (changes.length === 0) return false;

  return changes.every((change) => {
    const same = applied.find(({ object }) => fullName(object) === fullName(change.object));
    return same !== undefined && same.object.uid === change.object.uid && isChangeApplied(change, same.after);
  });
}
