// Builds a verb's whole draft from the values that it wants: the call, the goals, the ownership risks and the undo.

import { draft } from "../../../changes/drafts/change.ts";
import { rolloutGoalsAndNotes } from "../../../changes/drafts/rollout.ts";
import { type JsonObject, listAt, textAt } from "../../../core/json/json.ts";
import { fullName } from "../../../core/kube/kube.ts";
import type { RiskFact } from "../../../core/policy/risk.ts";
import { type Edit, type FieldPath, invertEdits, startsWith } from "../../../core/records/edit.ts";
import type { Draft, Invocation } from "../../../core/records/plan.ts";
import { type Refusal, refuse, refuseValue, withDetail } from "../../../core/refusal.ts";
import type { CommandContext } from "../../../core/verbs/context.ts";
import { isApplied, valueAt } from "../../../kubernetes/edits.ts";
import type { Live } from "../../../kubernetes/live/live.ts";
import { noNeighbours } from "../../../kubernetes/live/neighbours.ts";
import { isRollout } from "../../../kubernetes/live/rollouts.ts";
import type { WorkloadWithRollouts } from "../../../kubernetes/live/with-rollouts.ts";
import { ownershipFacts } from "../../../kubernetes/ownership.ts";
import { holderFacts } from "../../rollouts/argo/template.ts";
import { checkRolledOut } from "../../rollouts/argo/use-rollout.ts";
import { changeForEdits } from "./call.ts";

export interface EditParts {
  /** The target. Read a workload with `readWithRollouts`. */
  readonly live: Live | WorkloadWithRollouts;
  /** The object that gets the edits, if it differs from the target. See `findTemplateHolder`. */
  readonly holder?: Live;
  /** To add an item to a list, end the path in its name. All items above must exist. */
  readonly wanted: readonly Pick<Edit, "path" | "after">[];
  /** This and `risks` get the edits that change something. */
  readonly title: (edits: readonly Edit[]) => string;
  readonly risks?: (edits: readonly Edit[]) => readonly RiskFact[];
  /** Formats the inverse edits as a command, with a description of what it does. */
  readonly undo: (
    inverse: readonly Edit[],
  ) => { readonly invocation: Invocation; readonly says: string } | Draft["undo"];
  /** The sentence for when nothing is left to change. */
  readonly alreadySo: string;
}

export function editDraft(parts: EditParts, { declared, returning }: CommandContext): Draft | Refusal {
  const { live, holder = live } = parts;
  const wanted = returning ?? parts.wanted;
  const [name, paths] = [fullName(holder.ref), wanted.map(({ path }) => path)];
  const missing =
    checkParents(holder.object, paths, name) ??
    // The owner may lack the innermost item, such as a variable that a hot fix has added.
    (declared && checkParents(declared.object, paths.map(pathToItem), `In Git or Helm, ${name}`));
  if (missing) return missing;
  const currentObject = declared?.object ?? holder.object;
  const fields = wanted.map(({ path, after }) => ({ path, before: valueAt(currentObject, path), after }));
  const edits = { object: holder.ref, fields };
  const pendingInCluster = fields.filter((edit) => !isApplied(holder.object, edit));
  const changed = fields.filter((edit) => pendingInCluster.includes(edit) || !isApplied(currentObject, edit));
  const workload =
    "rollouts" in live && wanted.some(({ path }) => startsWith(path, ["spec", "template"])) ? live : null;
  if (changed.length === 0) {
    const hint = `${workload ? "Its health: `/ops status" : "See it: `/ops describe"} ${fullName(live.ref)}\``;
    return withDetail(
      { kind: "edits", edits },
      (workload && checkRolledOut(workload)) ?? refuse("already-so", parts.alreadySo, hint),
    );
  }
  const effects = workload === null ? effectsOnObject(holder) : effectsOnPods(workload, holder);
  return draft({
    title: parts.title(changed),
    changes: [changeForEdits(holder, declared === undefined ? pendingInCluster : changed)],
    edits,
    undo: { kind: "command", ...parts.undo(invertEdits(changed)) },
    ...effects,
    risks: [...(parts.risks?.(changed) ?? []), ...effects.risks],
  });
}

type Effects = Pick<Draft, "goals" | "risks"> & Partial<Draft>;

function effectsOnPods(live: WorkloadWithRollouts, holder: Live): Effects {
  // The planner follows each Rollout whose template changes.
  const { goals, notes } = isRollout(live.ref) ? { goals: [], notes: [] } : rolloutGoalsAndNotes(live.object, live.ref);
  const facts = holderFacts(live, holder);
  return { ...facts, goals, notes: [...notes, ...facts.notes] };
}

const effectsOnObject = ({ object, ref }: Live): Effects => ({
  goals: [{ kind: "present", object: ref }],
  risks: ownershipFacts(object, fullName(ref), noNeighbours),
});

// Refuses an edit inside a list item that does not exist, because applying it would add half an item.

/** Only the last step of a path may name a new item. `subject` names the object in the refusal. */
function checkParents(object: JsonObject, paths: readonly FieldPath[], subject: string): Refusal | null {
  for (const path of paths)
    for (const [index, step] of path.slice(0, -1).entries()) {
      if (typeof step !== "object") continue;
      const names = listAt(valueAt(object, path.slice(0, index))).map((item) => textAt(item, "name"));
      if (names.includes(step.name)) continue;
      const list = String(path[index - 1]);
      const missing = list === "containers" ? `container “${step.name}”` : `“${step.name}” in ${list}`;
      return refuseValue(step.name, `${subject} has no ${missing}.`, `Its ${list}: ${names.join(", ") || "none"}`);
    }
  return null;
}

/** The path up to its innermost named item. */
const pathToItem = (path: FieldPath): FieldPath =>
  path.slice(0, path.findLastIndex((step) => typeof step === "object") + 1);
