// Plans the sync of an Argo CD application.
// A patch skips the checks of Argo CD's own server, so they are repeated here.

import { draft } from "../../../changes/drafts/change.ts";
import { type JsonObject, listAt, mapAt, textAt } from "../../../core/json/json.ts";
import { appKinds } from "../../../core/kube/gitops-app.ts";
import { exactName, fullName } from "../../../core/kube/kube.ts";
import type { Draft, Invocation, Undo } from "../../../core/records/plan.ts";
import type { PlannedEnd } from "../../../core/records/temporary-change.ts";
import { isRefusal, type Refusal, refuse, refuseValue } from "../../../core/refusal.ts";
import { formatDuration } from "../../../core/time/duration.ts";
import type { TypicalPlan } from "../../../core/verbs/action.ts";
import type { CommandContext, TypedArgs } from "../../../core/verbs/context.ts";
import { appTitle, isSyncing, safeLine, shortRevision, syncsByItself } from "../../../kubernetes/gitops/app.ts";
import {
  argoSources,
  comparedRevision,
  hasSeveralSources,
  matchesRevision,
  syncedRevisions,
} from "../../../kubernetes/gitops/argo-history.ts";
import { deployedBy, formatAppDestination } from "../../../kubernetes/gitops/deployed.ts";
import { buildOperation } from "../../../kubernetes/gitops/sync-operation.ts";
import { argoSync } from "../../../kubernetes/judges/gitops.ts";
import { formatWindows, type Windows } from "../../../kubernetes/live/sync-windows.ts";
import {
  type App,
  appPatch,
  boundToSource,
  deploysNote,
  destinationLines,
  equivalentApplies,
  fieldPatch,
  formatApp,
  outOfSyncLines,
} from "./app-change.ts";
import { planSuspension, type Suspendable, suspensionLines } from "./suspension.ts";

interface SyncRequest {
  readonly to: string | undefined;
  readonly for: number | undefined;
}

export function argoDraft(
  app: App & { readonly windows: Windows; readonly suspendable: Suspendable | null },
  request: SyncRequest,
  commandContext: CommandContext,
): Draft | Refusal {
  const { object, ref, suspendable } = app;
  const isAhead = commandContext.isAhead === true;
  const name = fullName(ref);
  // The patch would replace a waiting operation.
  if (isSyncing(object) && !isAhead) return refuseAlreadySyncing(app);
  if (app.windows.allows === "none" && !isAhead)
    return refuse(
      "sync-window",
      `${appTitle(object)} can't sync. ${formatWindows(app.windows)}`,
      `Try again when the window allows it, or have manualSync set on the window. See: \`/ops apps ${name}\``,
    );
  const revisions = request.to === undefined ? comparedRevisions(app) : chosenRevision(app, request.to);
  if (isRefusal(revisions)) return revisions;
  const revision = revisions.join();
  const isOtherRevision = request.to !== undefined && revision !== comparedRevision(object);
  const mustSuspend = isOtherRevision && syncsByItself(object) && !isAhead;
  const suspends = suspendable !== null && (request.for !== undefined || mustSuspend);
  const end = suspends ? planSuspension(app, suspendable, { afterMs: request.for, isAhead }) : null;
  if (isRefusal(end)) return end;
  const token = commandContext.requestId ?? new Date(commandContext.requestedAt).toISOString();
  const body = {
    operation: buildOperation(object, revisions, { token, userId: commandContext.person.account.userId }),
    ...(end && fieldPatch(end.field, end.during)),
  };
  const isNeverSynced = isOtherRevision && !syncedRevisions(object).includes(revision);
  const extraInvocations = [
    ...(isOtherRevision ? equivalentRollbacks(app) : []),
    ...(end === null ? [] : [{ verb: "suspend", args: { target: exactName(app.ref) } }]),
  ];
  const message = "Its source still names another revision, and the next sync deploys that again.";
  return draft({
    title: `Sync ${formatApp(app)} to ${shortRevision(revisions.join(", "))}${formatSuspension(end)}`,
    changes: [boundToSource(appPatch(app, body, isNeverSynced ? "anything" : "listed"), app, "sync")],
    goals: [
      {
        kind: "status",
        object: ref,
        judge: argoSync.name,
        // Without the mapping, which may change while the request waits. The approval is bound to the destination itself.
        expected: { token, deploysTo: formatAppDestination(object) },
      },
    ],
    undo: buildUndo(app, revision),
    notes: [deploysNote(app), "If this request ends before the sync does, the bot terminates the sync."],
    highlights: [
      ...destinationLines(app),
      ...stateLines(app, isOtherRevision),
      "All of its objects are synced, and its hooks run. Nothing is pruned.",
      ...(end === null || suspendable === null ? [] : suspensionLines(object, end, suspendable)),
      ...(app.windows.allows === "all" ? [] : [`Sync windows: ${formatWindows(app.windows)}`]),
    ],
    alsoDecidedAs: [...equivalentApplies(app), ...extraInvocations],
    risks: isOtherRevision ? [{ kind: "gitops-owns", level: "high", says: message, object: name }] : [],
    ...(end && { end }),
  });
}

/** Without the app, `--to` is taken to name another revision than its source does, and the app not to sync by itself. */
export function typicalSync({ to, for: length }: TypedArgs): TypicalPlan {
  const rollbacks = to === undefined ? [] : ["rollback"];
  if (length === undefined) return { alsoDecidedAs: rollbacks };

  const withAutomated = (automated: JsonObject): JsonObject => ({ spec: { syncPolicy: { automated } } });
  const write = {
    object: { kind: appKinds.argo },
    before: withAutomated({}),
    after: withAutomated({ enabled: false }),
  };
  return { write, alsoDecidedAs: [...rollbacks, "suspend"] };
}

function refuseAlreadySyncing({ object, ref }: App): Refusal {
  const [name, state] = [fullName(ref), mapAt(object, "status", "operationState")];
  const followHint = `Follow it: \`/ops apps ${name}\``;
  if (state.phase === "Terminating")
    return refuse("already-so", `${appTitle(object)} is still ending a sync.`, followHint);
  const command = `sync ${name} --terminate`;
  const detail = state.phase === "Running" ? safeLine(textAt(state, "message")) : "";
  return refuse(
    "already-so",
    `${appTitle(object)} is already syncing${detail && `: ${detail.replace(/\.$/, "")}`}.`,
    `If that sync is stuck, type \`/ops ${command}\` and then repeat your command. ${followHint}`,
    [{ label: "Terminate that sync", command }],
  );
}

/** Argo CD compares only with the revision that the source names, so the effect of another revision is unknown. */
function stateLines(app: App, isOtherRevision: boolean): readonly string[] {
  const [last, differing] = [syncedRevisions(app.object).at(-1), outOfSyncLines(app)];
  const synced = last === undefined ? [] : [`Its last full sync was to ${safeLine(shortRevision(last))}.`];
  const isInSync = !isOtherRevision && textAt(app.object, "status", "sync", "status") === "Synced";
  return [...synced, ...(isInSync ? ["No object is out of sync."] : differing)];
}

/** A rule can name a workload by the argument of its rollback. */
function equivalentRollbacks(app: App): readonly Invocation[] {
  const workloads = [app.object, ...app.children.apps]
    .flatMap((object) => deployedBy(object, "listed", app.children.destinations))
    .filter(({ kind }) => kind.endsWith(".apps") || kind === "rollout.argoproj.io");
  const targets = workloads.map(
    ({ cluster = app.ref.cluster, namespace, kind, name }) =>
      `${cluster}:${namespace}/${kind.replace(".", "s.")}/${name}`,
  );
  // Without a mapping, a rule can name only the app. It still holds once there is one.
  const hasOwn = workloads.some(({ cluster }) => cluster === undefined);
  return [...(hasOwn ? [] : [exactName(app.ref)]), ...targets].map((target) => ({
    verb: "rollback",
    args: { target },
  }));
}

function comparedRevisions({ object, ref }: App): readonly string[] | Refusal {
  const compared = mapAt(object, "status", "sync");
  const all = (hasSeveralSources(object) ? listAt(compared, "revisions") : [compared.revision]).map((revision) =>
    textAt(revision),
  );
  if (compared.status !== "Unknown" && all.length > 0 && !all.includes("")) return all;
  return refuse(
    "bad-argument",
    `Argo CD has not read the source of ${ref.name}, so there is no revision to approve.`,
    `See why: \`/ops apps ${fullName(ref)}\``,
  );
}

/** Accepts only a commit or an exact chart version, because a branch or a tag could move after the approval. */
function chosenRevision({ object, ref }: App, input: string): readonly string[] | Refusal {
  const [sources, parts] = [argoSources(object.spec), input.split(",")];
  const hint = `See its revisions: \`/ops apps ${fullName(ref)}\``;
  if (parts.length !== sources.length) {
    const needs =
      sources.length === 1
        ? "one revision"
        : `${sources.length} revisions, one for each source, with commas between them`;
    return refuseValue(input, `${appTitle(object)} takes ${needs}. “${input}” is not that.`, hint);
  }
  const knownRevisions = [...syncedRevisions(object), comparedRevision(object)].map((joined) => joined.split(","));
  const chosen = parts.map((part, index) => {
    const isChart = textAt(sources[index], "chart") !== "";
    if ((isChart ? /^v?\d+\.\d+\.\d+[\w.+-]*$/ : /^(?:[0-9a-f]{40}|(?:sha256:)?[0-9a-f]{64})$/).test(part)) return part;
    const [only, other] = new Set(
      knownRevisions.map((revision) => revision[index] ?? "").filter((revision) => matchesRevision(revision, part)),
    );
    if (only !== undefined && other === undefined && /^[0-9a-f]{7,}$/.test(part)) return only;
    const expectedForm = isChart
      ? "an exact chart version"
      : `a full commit hash or a commit in the history of ${ref.name}`;
    return refuseValue(part, `“${part}” is not ${expectedForm}.`, hint);
  });
  return chosen.find(isRefusal) ?? chosen.filter((entry) => typeof entry === "string");
}

function formatSuspension(end: PlannedEnd | null): string {
  if (end === null) return "";
  return end.afterMs === undefined ? " and suspend it" : ` and suspend it for ${formatDuration(end.afterMs)}`;
}

function buildUndo({ object, ref }: App, revision: string): Undo {
  const to = syncedRevisions(object).at(-1);
  if (to === undefined || to === revision)
    return { kind: "none", because: "manual changes that the sync overwrites are lost." };
  return {
    kind: "command",
    invocation: { verb: "sync", args: { target: fullName(ref), to } },
    says: `Sync to ${shortRevision(to)} again`,
  };
}
