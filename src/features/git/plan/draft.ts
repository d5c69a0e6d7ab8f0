// Rewrites a verb's draft for the commit that takes the place of its call.

import { rolloutOf } from "../../../changes/drafts/rollout.ts";
import { fullName } from "../../../core/kube/kube.ts";
import type { DryRunDraft } from "../../../core/ports/plan-route.ts";
import type { PreviewedChange } from "../../../core/records/object-change.ts";
import type { Goal } from "../../../core/records/plan.ts";
import { counted } from "../../../core/text/plural.ts";
import { minuteMs } from "../../../core/time/duration.ts";
import type { PlannedCommit } from "./commit.ts";

/** Argo CD polls a repository every three minutes by default, and Flux as often as it is told. */
const syncWithinMs = 15 * minuteMs;

/** They warn that an owner undoes the change. */
const ownerRisks: readonly string[] = ["gitops-owns", "helm-owns", "kubectl-owns"];

export function commitDraft({ draft }: DryRunDraft, { change, risks }: PlannedCommit): DryRunDraft {
  const [typed, ...others] = change.objects;
  const isOfTyped = (name: string | undefined) => typed !== undefined && name === fullName(typed.object);
  const synced = change.apps.filter(({ isSyncedByBot }) => isSyncedByBot).map(({ app }) => app.name);
  const lines = synced.map(
    (name) => `The bot then syncs ${name}: all of its objects, with its hooks. Nothing is pruned.`,
  );
  return {
    changes: [change],
    draft: {
      ...draft,
      title: `${draft.title}, by ${change.delivery === "commit" ? "commit" : "pull request"}`,
      changes: [change],
      goals: [{ kind: "commit", afterwards: [...draft.goals, ...others.flatMap(goalsOf)] }],
      risks: [...draft.risks.filter(({ kind, object }) => !ownerRisks.includes(kind) || !isOfTyped(object)), ...risks],
      highlights: [...(draft.highlights ?? []), ...lines, ...waitingLine(change)],
      verifyWithinMs: draft.verifyWithinMs + syncWithinMs,
    },
  };
}

/** The card shortens a long list of changes, and this must not be lost there. */
function waitingLine({ waiting: { objects } }: PlannedCommit["change"]): readonly string[] {
  return objects.length === 0
    ? []
    : [`Commits that wait in the branch change ${counted(objects.length, "more object")}.`];
}

function goalsOf({ object, after }: PreviewedChange): readonly Goal[] {
  const rollsOut =
    object.kind.group === "apps" && ["Deployment", "StatefulSet", "DaemonSet"].includes(object.kind.kind);
  return rollsOut && after !== null && object.uid !== "" ? rolloutOf(after, object).goals : [];
}
