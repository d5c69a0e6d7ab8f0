// Plans the sync of an Argo CD application.
// A patch skips the checks of Argo CD's own server, so they are repeated here.

import { draft } from "../../../changes/drafts/change.ts";
import { type JsonObject, listAt, mapAt, textAt } from "../../../core/json/json.ts";
import { exactName, fullName, requestAnnotation } from "../../../core/kube/kube.ts";
import type { Draft, Invocation, Undo } from "../../../core/records/plan.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { formatDuration } from "../../../core/time/duration.ts";
import type { CommandContext } from "../../../core/verbs/context.ts";
import { appTitle, isSyncing, shortRevision, syncsByItself } from "../../../kubernetes/gitops/app.ts";
import { deployedBy, formatAppDestination } from "../../../kubernetes/gitops/deployed.ts";
import { argoSync } from "../../../kubernetes/judges/gitops.ts";
import {
  type App,
  appPatch,
  asApply,
  boundToSource,
  deploysNote,
  endNote,
  fieldPatch,
  formatApp,
  suspendFor,
} from "./app-change.ts";
import { formatWindows, type Windows } from "./windows.ts";

interface Wanted {
  readonly to: string | undefined;
  readonly for: number | undefined;
}

/** Oldest first. */
export const syncedRevisions = (app: JsonObject): readonly string[] =>
  listAt(app, "status", "history")
    .map((one) => textAt(one, "revision"))
    .filter((one) => one !== "");

export function argoDraft(
  app: App & { readonly windows: Windows },
  wanted: Wanted,
  commandContext: CommandContext,
): Draft | Refusal {
  const { object, ref } = app;
  const name = fullName(ref);
  // The patch would replace a waiting operation.
  if (isSyncing(object) && commandContext.isAhead !== true)
    return refuse("already-so", `${appTitle(object)} is already syncing.`, `Follow it: \`/ops apps ${name}\``);
  if (app.windows.allows === "none" && commandContext.isAhead !== true)
    return refuse(
      "sync-window",
      `${appTitle(object)} can't sync. ${formatWindows(app.windows)}`,
      `Try again when the window allows it, or have manualSync set on the window. See: \`/ops apps ${name}\``,
    );
  const revisions = wanted.to === undefined ? comparedRevisions(app) : chosenRevision(app, wanted.to);
  if (isRefusal(revisions)) return revisions;
  const [revision = ""] = revisions;
  const isOther = wanted.to !== undefined && revision !== textAt(object, "status", "sync", "revision");
  if (isOther && syncsByItself(object) && wanted.for === undefined && commandContext.isAhead !== true)
    return wouldSyncForward(app, revision);
  const end = wanted.for === undefined ? null : suspendFor(app, wanted.for);
  if (isRefusal(end)) return end;
  const token = commandContext.requestId ?? new Date(commandContext.requestedAt).toISOString();
  const body = {
    operation: operationOf(object, revisions, { token, userId: commandContext.person.account.userId }),
    ...(end && fieldPatch(end.field, end.during)),
  };
  const isUnseen = isOther && !syncedRevisions(object).includes(revision);
  const alsoAs = [
    ...(isOther ? asRollbacks(app) : []),
    ...(end === null ? [] : [{ verb: "suspend", args: { target: exactName(app.ref) } }]),
  ];
  const says = "Its source still names another revision, and the next sync deploys that again.";
  return draft({
    title: `Sync ${formatApp(app)} to ${shortRevision(revisions.join(", "))}${end === null ? "" : ` and suspend it for ${formatDuration(end.afterMs)}`}`,
    changes: [boundToSource(appPatch(app, body, deployedBy(object, isUnseen ? "anything" : "listed")), app, "sync")],
    goals: [
      {
        kind: "status",
        object: ref,
        judge: argoSync.name,
        expected: { token, deploysTo: formatAppDestination(object) },
      },
    ],
    undo: undoOf(app, revision),
    notes: [
      deploysNote(app),
      "All of its objects are synced, and its hooks run. Nothing is pruned.",
      "If this request ends before the sync does, the bot terminates the sync.",
      ...(end === null ? [] : [endNote(end)]),
    ],
    ...(app.windows.allows === "all" ? {} : { highlights: [`Sync windows: ${formatWindows(app.windows)}`] }),
    alsoDecidedAs: [asApply(app), ...alsoAs],
    risks: isOther ? [{ kind: "gitops-owns", level: "high", says, object: name }] : [],
    ...(end && { end }),
  });
}

/** A rule can name a workload by the argument of its rollback. */
function asRollbacks(app: App): readonly Invocation[] {
  const workloads = [app.object, ...app.children.apps]
    .flatMap((one) => deployedBy(one))
    .filter(({ kind }) => kind.endsWith(".apps") || kind === "rollout.argoproj.io")
    .map(({ namespace, kind, name }) => `${app.ref.cluster}:${namespace}/${kind.replace(".", "s.")}/${name}`);
  return (workloads.length === 0 ? [exactName(app.ref)] : workloads).map((target) => ({
    verb: "rollback",
    args: { target },
  }));
}

const hasSeveralSources = (app: JsonObject): boolean => listAt(app, "spec", "sources").length > 0;

function operationOf(app: JsonObject, revisions: readonly string[], by: { token: string; userId: string }): JsonObject {
  const { syncOptions, retry } = mapAt(app, "spec", "syncPolicy");
  return {
    initiatedBy: { username: `countersign:${by.userId}` },
    info: [{ name: requestAnnotation, value: by.token }],
    sync: {
      ...(hasSeveralSources(app) ? { revisions } : { revision: revisions.join() }),
      ...(syncOptions === undefined ? {} : { syncOptions }),
    },
    ...(retry === undefined ? {} : { retry: withoutRefresh(mapAt(retry)) }),
  };
}

/** With `refresh`, a retry would deploy a newer commit than the approved one. */
const withoutRefresh = ({ refresh: _, ...retry }: JsonObject): JsonObject => retry;

function comparedRevisions({ object, ref }: App): readonly string[] | Refusal {
  const compared = mapAt(object, "status", "sync");
  const all = (hasSeveralSources(object) ? listAt(compared, "revisions") : [compared.revision]).map((one) =>
    textAt(one),
  );
  if (compared.status !== "Unknown" && all.length > 0 && !all.includes("")) return all;
  return refuse(
    "bad-argument",
    `Argo CD has not read the source of ${ref.name}, so there is no revision to approve.`,
    `See why: \`/ops apps ${fullName(ref)}\``,
  );
}

/** Accepts only a commit or an exact chart version, because a branch or a tag could move after the approval. */
function chosenRevision({ object, ref }: App, typed: string): readonly string[] | Refusal {
  const name = fullName(ref);
  if (hasSeveralSources(object))
    return refuse(
      "bad-argument",
      `${appTitle(object)} has several sources, so one revision is not enough.`,
      `Change them there, then type \`/ops sync ${name}\``,
    );
  const isChart = textAt(object, "spec", "source", "chart") !== "";
  if ((isChart ? /^v?\d+\.\d+\.\d+[\w.+-]*$/ : /^(?:[0-9a-f]{40}|(?:sha256:)?[0-9a-f]{64})$/).test(typed))
    return [typed];
  const known = new Set([...syncedRevisions(object), textAt(object, "status", "sync", "revision")]);
  const meant = [...known].filter((one) => /^[0-9a-f]{7,}$/.test(typed) && one.startsWith(typed));
  if (meant.length === 1) return meant;
  return refuse(
    "bad-argument",
    `“${typed}” is not ${isChart ? "an exact chart version" : `a full commit hash or a commit in the history of ${ref.name}`}.`,
    `See its revisions: \`/ops apps ${name}\``,
  );
}

function wouldSyncForward({ object, ref }: App, revision: string): Refusal {
  const command = `sync ${fullName(ref)} --to ${revision} for 1h`;
  return refuse(
    "owner-reverts",
    `${appTitle(object)} syncs by itself and would leave ${shortRevision(revision)} again within seconds.`,
    `Revert the commit in its source, or suspend it too: \`/ops ${command}\``,
    [{ label: "Sync and suspend for 1h", command }],
  );
}

function undoOf({ object, ref }: App, revision: string): Undo {
  const to = syncedRevisions(object).at(-1);
  if (to === undefined || to === revision)
    return { kind: "none", because: "manual changes that the sync overwrites are lost." };
  return {
    kind: "command",
    invocation: { verb: "sync", args: { target: fullName(ref), to } },
    says: `Sync to ${shortRevision(to)} again`,
  };
}
