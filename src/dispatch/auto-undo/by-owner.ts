// Plans ahead the undo of a change that the workload's owner makes: the inverse of that change, by the same owner.

import { riskFactsOf } from "../../approvals/risks/risks.ts";
import { invertChange, ownerUndoDigest } from "../../changes/inverse.ts";
import type { Json } from "../../core/json/json.ts";
import { distinctBy } from "../../core/lists.ts";
import type { Ports } from "../../core/ports/index.ts";
import type { PlannedUndo } from "../../core/records/auto-undo.ts";
import { ownerRisks } from "../../core/records/git.ts";
import type { PreviewedChange, RedactedChange } from "../../core/records/object-change.ts";
import { displayedChange, type Invocation, objectChanges, type Plan } from "../../core/records/plan.ts";
import type { Refusal } from "../../core/refusal.ts";
import { maskFields } from "../../core/secrets/secret-fields.ts";
import { noExactUndo } from "../../core/verbs/undo-if-worse.ts";
import { fieldDifferences } from "../../kubernetes/diff.ts";
import { editsBetween, valueAt } from "../../kubernetes/edits.ts";
import { withZeros } from "../../kubernetes/omitted-zeros.ts";
import { diffMask } from "../../kubernetes/redact-diff.ts";
import { isByController } from "../../kubernetes/workload-state.ts";

interface OwnedChange {
  readonly plan: Plan;
  /** What `plan` does to the edited workload. */
  readonly change: PreviewedChange;
  /** The undo as a direct change, and its command. */
  readonly direct: Plan;
  readonly invocation: Invocation;
  readonly windowMs: number;
}

export async function undoByOwner(
  { clusters, commitUndos }: Ports,
  { plan, change, direct, invocation, windowMs }: OwnedChange,
): Promise<(Required<Pick<PlannedUndo, "byOwner">> & { readonly plan: Plan }) | Refusal> {
  const [forward] = plan.changes;
  const inverse = forward === undefined ? "It changes nothing." : invertChange(forward);
  if (typeof inverse === "string") return noExactUndo(inverse);
  const [reverse] = objectChanges(direct.changes);
  // The owner's change may also set what follows from the edits, such as a label with the version.
  if (reverse?.object.uid !== change.object.uid || !onlyReverts(comparableSides(reverse), comparableSides(change)))
    return noExactUndo("The undo would not restore the same fields.");
  if (forward?.kind === "commit") {
    if (commitUndos === undefined) return noExactUndo("Nothing can check the repository for it.");
    const impossible = await commitUndos.checkPossible(clusters, forward, windowMs);
    if (impossible !== null) return impossible;
  }
  const all = [
    ...direct.risks.filter(({ kind }) => !ownerRisks.includes(kind)),
    ...riskFactsOf([inverse.change]),
    // The same hooks and syncs run again.
    ...plan.risks.filter(({ kind }) => kind === "runs-code"),
  ];
  const risks = distinctBy(all, (risk) => `${risk.kind} ${risk.object} ${risk.says}`);
  const digest = ownerUndoDigest(invocation, inverse.change);
  const alsoDecidedAs = [direct.alsoDecidedAs ?? [], inverse.change.sameAs].flat();
  return {
    plan: { ...direct, title: `${direct.title}, ${inverse.by}`, risks, alsoDecidedAs, digest },
    byOwner: { owner: inverse.owner, lines: inverse.lines },
  };
}

/** Masks both sides by the same rules, whoever wrote them. */
const comparableSides = (change: PreviewedChange): RedactedChange =>
  maskFields({ ...withZeros(displayedChange(change)) }, diffMask(""));

/** Whether each field that `undo` changes goes back to its value before `forward`. An empty list or map may be left out. */
export function onlyReverts(undo: RedactedChange, forward: RedactedChange): boolean {
  const edits = editsBetween(undo.before, undo.after).filter((edit) => !isByController(edit));
  const isSame = (a?: Json, b?: Json) => editsBetween(a, b).length === 0 || editsBetween(a ?? {}, b ?? {}).length === 0;
  const isReverted = edits.every(
    ({ path, before, after }) =>
      isSame(valueAt(forward.after, path), before) && isSame(valueAt(forward.before, path), after),
  );
  // Edits ignore the order of named items, which matters in `env` and `initContainers`.
  const isReordered = fieldDifferences(forward.before, undo.after).some(({ path }) => path.endsWith(" (order)"));
  return edits.length > 0 && isReverted && !isReordered;
}
