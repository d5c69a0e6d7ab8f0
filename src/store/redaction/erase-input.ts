// Erases from a request what only its execution needs: the calls' bodies, a manifest, and secret values that were typed.
import type { PreviewedChange } from "../../core/records/object-change.ts";
import {
  effectChanges,
  type Invocation,
  objectChanges,
  type PlannedChange,
  type Undo,
} from "../../core/records/plan.ts";
import type { Request } from "../../core/records/request.ts";
import { hasManifest, hasSecretInput, isSecret, isSecretEffect } from "../../core/records/secret-input.ts";

/** The parts of a request that may hold secret values. */
export type Planned = Pick<Request, "invocation" | "plan">;

export function eraseInput({ invocation, plan }: Planned): Planned {
  const isSecretCommand = hasManifest(invocation) || hasSecretInput(plan);
  const hasSecretCopies = objectChanges(plan.changes).some(isSecret) && objectChanges(plan.changes).some(hidesCopy);
  if (!isSecretCommand && !hasSecretCopies) {
    const changes = plan.changes.map((change) => (change.kind === "object" ? withoutBody(change) : change));
    return { invocation, plan: { ...plan, changes } };
  }

  const undo = eraseUndo(plan.undo, { isSecretEffect: effectChanges(plan.changes).some(isSecretEffect) });
  const followUp = plan.followUp && withoutArgs(plan.followUp);
  const changes = plan.changes.map(withoutSecretValues);
  return { invocation: withoutArgs(invocation), plan: { ...plan, undo, followUp, changes, isRedacted: true } };
}

const hidesCopy = ({ shown }: PreviewedChange): boolean => shown !== undefined;

const withoutArgs = (invocation: Invocation): Invocation => ({ ...invocation, args: {} });

const withoutBody = (change: PreviewedChange): PreviewedChange => ({ ...change, call: { ...change.call, body: null } });

/** Clusters give the bot no Secret's old values, but a plugin's undo may spell one. */
function eraseUndo(undo: Undo, { isSecretEffect }: { readonly isSecretEffect: boolean }): Undo {
  if (undo.kind === "none" || !(isSecretEffect || hasManifest(undo.invocation))) return undo;
  return { ...undo, invocation: withoutArgs(undo.invocation) };
}

function withoutSecretValues(change: PlannedChange): PlannedChange {
  if (change.kind === "effect") return { ...change, input: {}, before: null, ...(change.unshown && { unshown: {} }) };
  if (change.kind !== "object") return change;

  const { shown, ...rest } = withoutBody(change);
  return { ...rest, ...(isSecret(change) ? { before: null, after: null } : shown) };
}
