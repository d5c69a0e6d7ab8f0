// Says what to wait for after any fields of an object were written.

import { rolloutGoalsAndNotes } from "../../../changes/drafts/rollout.ts";
import type { Draft } from "../../../core/records/plan.ts";
import { isSpark } from "../../../kubernetes/spark/application.ts";
import { appliedGoal } from "../../spark/applications/plan.ts";
import type { PreparedDocument } from "./apply-object.ts";

type Written = Pick<PreparedDocument, "ref" | "live" | "after">;

const rollingKinds: ReadonlySet<string> = new Set(["Deployment", "StatefulSet", "DaemonSet"]);

/** Uses the object as it will be stored, because a manifest may pause a rollout. */
export function applyGoals({ ref, live, after }: Written): Pick<Draft, "goals" | "notes"> {
  if (after !== null && isSpark(ref.kind)) return appliedGoal(ref, live, after);
  if (after === null || ref.kind.group !== "apps" || !rollingKinds.has(ref.kind.kind))
    return { goals: [{ kind: "present", object: ref }], notes: [] };
  return rolloutGoalsAndNotes(after, ref);
}
