// The parameter of `--undo-if-worse`, and the refusals of a change that can't be approved together with its undo.

import { fullName, type ObjectRef } from "../kube/kube.ts";
import { addsOrRemovesRelease } from "../records/helm.ts";
import { type Refusal, refuse, withHint } from "../refusal.ts";

const withoutFlag = "Type it without --undo-if-worse.";

export function noExactUndo(why: string): Refusal {
  return refuse("no-exact-undo", `The bot can't undo this by itself. ${why}`, withoutFlag);
}

/** `why` says what is wrong with the state that the undo would restore. */
export function knownBadUndo(object: ObjectRef, why: string): Refusal {
  const message = `The undo would restore a state of ${object.name} that is known to be bad. ${why}`;
  const command = `diagnose ${fullName(object)}`;
  return refuse("no-exact-undo", message, withoutFlag, [{ label: `Diagnose ${object.name}`.slice(0, 70), command }]);
}

/** Refuses `--undo-if-worse` for a verb that does not have the flag. */
export function noUndoOfVerb({ name, intent }: { readonly name: string; readonly intent?: string }): Refusal {
  if (intent === "rollback") {
    const refusal = noExactUndo("The undo would restore a revision that was rolled back, which counts as bad.");
    return withHint(`${withoutFlag} If things get worse, its card says so and offers Undo.`, refusal);
  }
  const rollback = name.startsWith("helm ") ? "helm rollback RELEASE" : "rollback NAME";
  const advice = `If a workload gets worse, the card says so. Then go back with \`/ops ${rollback}\``;
  const hint = addsOrRemovesRelease(name) ? withoutFlag : `${withoutFlag} ${advice}`;
  return withHint(hint, noExactUndo(`“${name}” has no exact undo. The help of each verb that has one lists the flag.`));
}

/** The parameter of the verbs that have an exact undo. */
export const undoIfWorseParam = "undoIfWorse";
