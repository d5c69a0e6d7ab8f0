// Plans `rollback --now`: suspend the app, change the workload, commit, and resume the app once it has the commit.

import { mergePatch, patchChange } from "../../../changes/drafts/change.ts";
import { at, type Json, mapAt } from "../../../core/json/json.ts";
import { exactName } from "../../../core/kube/kube.ts";
import { roleForVerb } from "../../../core/kube/role.ts";
import type { DryRunDraft, OwnerInput } from "../../../core/ports/owner.ts";
import type { PreviewedChange } from "../../../core/records/object-change.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { formatDuration, hourMs } from "../../../core/time/duration.ts";
import { appTitle } from "../../../kubernetes/gitops/app.ts";
import { checkRightsAtDestination } from "../../../kubernetes/live/destinations.ts";
import { requireCluster } from "../../../kubernetes/live/live.ts";
import { asSuspend, firstToSuspend, readSuspension, suspendCommand } from "../../../kubernetes/live/suspension.ts";
import { normalizeObject } from "../../../kubernetes/normalise.ts";
import type { App } from "./apps.ts";
import type { PlannedCommit } from "./commit.ts";
import { commitDraft } from "./draft.ts";
import { readDeployed } from "./own-sync.ts";

interface RollbackCommit extends PlannedCommit {
  readonly app: App;
}

export async function planImmediateRollback(
  input: OwnerInput & DryRunDraft,
  planned: RollbackCommit,
): Promise<DryRunDraft | Refusal> {
  const { app, change: commit, mergeWithinMs } = planned;
  if (commit.apps.length > 1)
    return refuse(
      "unsupported-strategy",
      "--now suspends one app, and this commit reaches several.",
      "Repeat your command without --now.",
    );
  const clusters = asSuspend(input.clusters, input.commandContext.person);
  const cluster = requireCluster(clusters, app.ref.cluster);
  if (isRefusal(cluster)) return cluster;
  const first = await firstToSuspend(clusters, app);
  if (first !== app)
    return refuse(
      "owner-reverts",
      `${appTitle(first.object)} would end the suspension of ${app.ref.name} within seconds.`,
      `Type \`/ops ${suspendCommand(first, hourMs)}\` and then repeat your command.`,
    );
  const method = await readSuspension(clusters, app);
  const patch = patchChange(
    app,
    mapAt(method.field.reduceRight<Json>((inner, key) => ({ [key]: inner }), method.during)),
  );
  const call = { ...patch.call, contentType: mergePatch };
  const after =
    (await checkRightsAtDestination(clusters, app)) ?? (await cluster.mayWrite(call)) ?? (await cluster.preview(call));
  if (isRefusal(after)) return after;
  const suspension: PreviewedChange = {
    ...patch,
    call,
    role: roleForVerb("suspend"),
    deploys: await readDeployed(clusters, app),
    after: after && normalizeObject(after),
  };
  const afterMs = hourMs + (commit.delivery === "commit" ? 0 : mergeWithinMs);
  const { draft } = commitDraft(input, planned);
  const changes = [suspension, ...input.changes, commit];
  const orderNote = `The cluster is rolled back at once. Git follows by ${commit.delivery === "commit" ? "commit" : "pull request"}.`;
  const suspensionNote = `${app.ref.name} stays suspended until it has the commit. Without the commit, it deploys the bad release again after ${formatDuration(afterMs)}.`;
  return {
    changes,
    draft: {
      ...draft,
      title: `${input.draft.title} now, and then in Git`,
      changes,
      end: { ...method, afterMs, before: at(app.object, ...method.field) ?? null },
      highlights: [orderNote, ...(draft.highlights ?? []), suspensionNote],
      alsoDecidedAs: [
        draft.alsoDecidedAs ?? [],
        { verb: "suspend", args: { target: exactName(app.ref) } },
        { verb: "apply", args: { cluster: app.ref.cluster } },
      ].flat(),
    },
  };
}
