// Checks the target revision of a sync against the history of the Argo CD application.

import { badRevisionRisks } from "../../../changes/drafts/bad-revision.ts";
import { type JsonObject, listAt, mapAt, textAt } from "../../../core/json/json.ts";
import { fullName } from "../../../core/kube/kube.ts";
import type { PastChange } from "../../../core/ports/past-changes.ts";
import type { Draft } from "../../../core/records/plan.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import type { CommandContext } from "../../../core/verbs/context.ts";
import { appTitle, formatRevision, shortRevision, syncsByItself } from "../../../kubernetes/gitops/app.ts";
import { comparedRevision, matchesRevision, syncedRevisions } from "../../../kubernetes/gitops/argo-history.ts";
import type { App } from "./app-change.ts";

/** Refuses a request that waited if somebody synced the app to its revision in the meantime. */
export function checkSyncedSince(
  { object, ref }: App,
  to: string | undefined,
  commandContext: CommandContext,
): Refusal | null {
  const last = listAt(object, "status", "history").at(-1);
  // Argo CD keeps whole seconds.
  const isNewer = Date.parse(textAt(last, "deployedAt")) + 1_000 > commandContext.requestedAt;
  const [revision, isSettled] = [formatRevision(last), object.operation === undefined];
  if (
    commandContext.approved === undefined ||
    to === undefined ||
    !isNewer ||
    !isSettled ||
    !matchesRevision(revision, to)
  )
    return null;
  // An app with automatic sync would leave that revision again, unless this request suspends it.
  if (syncsByItself(object)) return null;
  const message = `${appTitle(object)} was synced to ${shortRevision(revision)} after this was requested.`;
  return refuse("already-done", message, `Its state: \`/ops apps ${fullName(ref)}\``);
}

export function withBadRevisionRisk(
  draft: Draft | Refusal,
  { object, ref, past }: App & { readonly past?: readonly PastChange[] },
  to: string | undefined,
): Draft | Refusal {
  if (isRefusal(draft)) return draft;
  const targetRevision = to ?? comparedRevision(object);
  const problem =
    describeRollback(object, targetRevision, past ?? []) ??
    (to !== undefined && hasFailed(object, to) ? "failed to sync" : null);
  return {
    ...draft,
    risks: [...badRevisionRisks(fullName(ref), shortRevision(targetRevision), problem), ...draft.risks],
  };
}

/** A revision was rolled back if the sync after its last one went to a revision deployed before its first one. */
function describeRollback(app: JsonObject, targetRevision: string, past: readonly PastChange[]): string | null {
  const synced = syncedRevisions(app);
  const revision = synced.find((candidate) => matchesRevision(candidate, targetRevision));
  const next = revision === undefined ? undefined : synced[synced.lastIndexOf(revision) + 1];
  if (revision === undefined || next === undefined || synced.indexOf(next) > synced.indexOf(revision)) return null;
  const change = past.find(
    ({ invocation: { args }, plan: { undo } }) =>
      matchesRevision(next, args.to ?? "") && undo.kind === "command" && undo.invocation.args.to === revision,
  );
  return `was rolled back${change?.credit ?? ""}`;
}

function hasFailed(app: JsonObject, to: string): boolean {
  const last = mapAt(app, "status", "operationState");
  return ["Failed", "Error"].includes(textAt(last, "phase")) && matchesRevision(formatRevision(last.syncResult), to);
}
