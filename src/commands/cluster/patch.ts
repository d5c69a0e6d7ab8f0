// `patch`: changes any fields of one object, with kubectl's three types. `label`, `annotate` and `taint` are spellings of it.

import { formatObjectInProse } from "../../changes/drafts/change.ts";
import { listAt, textAt } from "../../core/json/json.ts";
import { fullName, kindTitle } from "../../core/kube/kube.ts";
import { type Edit, startsWith } from "../../core/records/edit.ts";
import type { Draft } from "../../core/records/plan.ts";
import { isRefusal, type Refusal, withoutDetail } from "../../core/refusal.ts";
import { defineChange } from "../../core/verbs/action.ts";
import type { CommandContext } from "../../core/verbs/context.ts";
import { applyEdits } from "../../kubernetes/edits.ts";
import { type EditParts, editDraft } from "./edits/draft.ts";
import { checkOtherOwner } from "./edits/other-owner.ts";
import { applyGoals } from "./manifests/goals.ts";
import { checkSameLists } from "./patches/declared.ts";
import { listEdits, toAssignments } from "./patches/edits.ts";
import { observePatch, type Patched } from "./patches/observe.ts";
import { patchParams } from "./patches/params.ts";
import { patchUndo } from "./patches/undo.ts";

export const patch = defineChange({
  name: "patch",
  intent: "apply",
  usableBy: ["agents", "runbooks", "schedules"],
  stops: false,
  defaultVia: "cluster",
  schema: 1,
  access: [{ listed: true, verbs: ["patch"] }],
  edits: [],
  summary: "Change any fields, labels, annotations or taints",
  examples: [
    `patch deployment/checkout -p '{"metadata":{"labels":{"owner":"payments"}}}'`,
    `patch shop/service/checkout --type json -p '[{"op":"add","path":"/spec/sessionAffinity","value":"ClientIP"}]'`,
  ],
  params: patchParams,
  needs: ["clusters", "manifests"],
  sets: () => null,
  present: {
    params: ["patch"],
    read: async (...given) => (await import("./patches/present.ts")).readPresentObject(...given),
  },
  observe: observePatch,
  decide: (facts, _args, context) => decidePatch(facts, context),
  complete: async (...given) => (await import("./patches/complete.ts")).completePatch(...given),
});

function decidePatch(facts: Patched, context: CommandContext): Draft | Refusal {
  const { live, before, after, change, typed } = facts;
  const { ref } = live;
  const wanted = listEdits(before, after);
  const unfit = context.declared && checkSameLists(facts, wanted, context.declared.object);
  if (unfit) return unfit;
  const isDirect = context.declared === undefined;
  const parts: EditParts = {
    live,
    wanted,
    title: () => `Patch ${kindTitle(ref.kind)} ${formatObjectInProse(ref)}`,
    undo: (inverse) => patchUndo(facts, isDirect ? before : applyEdits(after, inverse)),
    alreadySo: `This patch changes nothing in ${fullName(ref)}.`,
  };
  // Operators take orders by labels and annotations, and leave those of others alone.
  const paths = wanted.map(({ path }) => path).filter(([first]) => first !== "metadata");
  const planned = (paths.length > 0 ? checkOtherOwner(live, paths) : null) ?? editDraft(parts, context);
  const isDeleting = textAt(after, "metadata", "deletionTimestamp") !== "";
  const routed = isDeleting || wanted.every(isClusterState) ? withoutEdits(planned) : planned;
  if (isRefusal(routed)) return routed;
  const isLast = isDeleting && listAt(after, "metadata", "finalizers").length === 0;
  const verification =
    paths.length > 0 ? applyGoals({ ref, live: live.object, after }) : { goals: routed.goals, notes: [] };
  return {
    ...routed,
    ...(isDirect && { changes: [change] }),
    goals: isLast ? [{ kind: "gone", object: ref }] : routed.goals.length === 0 ? [] : verification.goals,
    notes: [...new Set([...routed.notes, ...verification.notes, ...facts.notes])],
    sets: toAssignments(wanted, typed),
  };
}

/** Controllers write and remove these, so neither Git nor Helm has them. */
const clusterState = [
  ["metadata", "finalizers"],
  ["metadata", "ownerReferences"],
  ["operation"],
  ...["force-sync", "argocd.argoproj.io/refresh", "reconcile.fluxcd.io/requestedAt"].map((key) => [
    "metadata",
    "annotations",
    key,
  ]),
];

const isClusterState = ({ path }: Edit): boolean => clusterState.some((prefix) => startsWith(path, prefix));

/** No owner is asked about a draft without edits. */
function withoutEdits(drafted: Draft | Refusal): Draft | Refusal {
  if (isRefusal(drafted)) return withoutDetail("edits", drafted);
  const { edits: _, ...rest } = drafted;
  return rest;
}
