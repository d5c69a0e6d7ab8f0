// Suspends the app that would revert a rollback in the cluster. Without that, the plan says when Flux will revert it.

import type { Clusters } from "../../core/ports/clusters.ts";
import type { DryRunDraft } from "../../core/ports/owner.ts";
import { objectChanges } from "../../core/records/plan.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { formatDuration } from "../../core/time/duration.ts";
import type { CommandContext } from "../../core/verbs/context.ts";
import { appTitle, isArgo, isSuspendable, lastingSuspensionText } from "../../kubernetes/gitops/app.ts";
import { ownerClaims } from "../../kubernetes/gitops/claimed-owners.ts";
import { contestedFields, correctsDrift, correctsWithinMs, type Edit } from "../../kubernetes/gitops/reverts.ts";
import { type Live, readLive } from "../../kubernetes/live/live.ts";
import { provenOwner } from "../../kubernetes/live/owners.ts";
import { planAppSuspension } from "./suspend-app.ts";

/** Any other plan is returned as it is. */
export async function makeRollbackLast(
  clusters: Clusters,
  planned: DryRunDraft | Refusal,
  { isAhead, suspendsApp, approved = [], person, requestedAt }: CommandContext,
): Promise<DryRunDraft | Refusal> {
  if (isRefusal(planned) || isAhead === true) return planned;
  const { draft } = planned;
  const direct = objectChanges(planned.changes);
  const change = direct.find(({ object }) => object.uid === draft.restores?.object.uid);
  if (change === undefined || direct.length < planned.changes.length) return planned;
  if (ownerClaims(change.before ?? {}, change.object).length === 0) return planned;

  const live = await readLive(clusters, change.object);
  if (isRefusal(live)) return live;
  const app = await findRevertingApp(clusters, { ref: live.ref, live: live.object, after: change.after });
  if (app === null) return planned;

  const isWanted = suspendsApp === true || objectChanges(approved).some(({ object }) => isSuspendable(object.kind));
  if (!isWanted)
    return isArgo(app.object) ? planned : { ...planned, draft: { ...draft, warning: formatRevert(app, requestedAt) } };

  const suspension = await planAppSuspension(clusters, app, person);
  if (isRefusal(suspension)) return suspension;

  const changes = [suspension.change, ...planned.changes];
  return {
    changes,
    draft: {
      ...draft,
      title: `${draft.title} and suspend ${appTitle(app.object)}`,
      changes,
      end: suspension.end,
      highlights: [...(draft.highlights ?? []), lastingSuspensionText(app.ref.name)],
      alsoDecidedAs: [draft.alsoDecidedAs ?? [], suspension.alsoDecidedAs].flat(),
    },
  };
}

/** An app that is not ready counts too: the bad release is often the reason, and Flux keeps applying it. */
async function findRevertingApp(clusters: Clusters, edit: Edit): Promise<Live | null> {
  for (const claim of ownerClaims(edit.live, edit.ref)) {
    const app = await provenOwner(clusters, claim, edit.ref);
    if (app === null || isRefusal(app)) continue;
    if (correctsDrift(app.object) && contestedFields(app.object, edit).length > 0) return app;
  }
  return null;
}

function formatRevert({ object }: Live, now: number): string {
  const withinMs = correctsWithinMs(object, now);
  const when = withinMs === null ? "when it next applies its source" : `within ${formatDuration(withinMs)}`;
  return `${appTitle(object)} will revert this rollback ${when}, unless its source is fixed or it is suspended.`;
}
