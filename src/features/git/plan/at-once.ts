// Plans `rollback --now`: suspend the app, change the workload, commit, and resume the app once it has the commit.

import type { DryRunDraft, OwnerInput } from "../../../core/ports/owner.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { planAppSuspension } from "../../../dispatch/api/plans.ts";
import type { App } from "./apps.ts";
import type { PlannedCommit } from "./commit.ts";
import { commitDraft } from "./draft.ts";

interface RollbackCommit extends PlannedCommit {
  readonly app: App;
}

export async function planImmediateRollback(
  input: OwnerInput & DryRunDraft,
  planned: RollbackCommit,
): Promise<DryRunDraft | Refusal> {
  const { app, change: commit } = planned;
  if (commit.apps.length > 1)
    return refuse(
      "unsupported-strategy",
      "--now suspends one app, and this commit reaches several.",
      "Repeat your command without --now.",
    );
  const suspension = await planAppSuspension(input.clusters, app, input.commandContext.person);
  if (isRefusal(suspension)) return suspension;
  const { draft } = commitDraft(input, planned);
  const changes = [suspension.change, ...input.changes, commit];
  const orderNote = `The cluster is rolled back at once. Git follows by ${commit.delivery === "commit" ? "commit" : "pull request"}.`;
  const suspensionNote = `${app.ref.name} stays suspended until it has the commit.`;
  return {
    changes,
    draft: {
      ...draft,
      title: `${input.draft.title} now, and then in Git`,
      changes,
      end: suspension.end,
      highlights: [orderNote, ...(draft.highlights ?? []), suspensionNote],
      alsoDecidedAs: [draft.alsoDecidedAs ?? [], suspension.alsoDecidedAs].flat(),
    },
  };
}
