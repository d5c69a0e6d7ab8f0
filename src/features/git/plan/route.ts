// Decides whether a verb's edits become a commit, and plans that commit.

import { listAt, textAt } from "../../../core/json/json.ts";
import { fullName } from "../../../core/kube/kube.ts";
import type { Cluster } from "../../../core/ports/clusters.ts";
import type { DryRunDraft, OwnerInput } from "../../../core/ports/owner.ts";
import { type Edits, replicasPath, startsWith } from "../../../core/records/edit.ts";
import { commitIn } from "../../../core/records/git.ts";
import { objectChanges } from "../../../core/records/plan.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import { hourMs } from "../../../core/time/duration.ts";
import type { Deps } from "../../../dispatch/deps.ts";
import { pastChangesPort } from "../../../dispatch/request/past-changes.ts";
import { fieldDifferences } from "../../../kubernetes/diff.ts";
import { isApplied } from "../../../kubernetes/edits.ts";
import { isSuspended, syncsByItself } from "../../../kubernetes/gitops/app.ts";
import { readLive } from "../../../kubernetes/live/live.ts";
import { suspendCommand } from "../../../kubernetes/live/suspension.ts";
import { type App, readOwner } from "./apps.ts";
import { atOnce } from "./at-once.ts";
import { planCommit } from "./commit.ts";
import { asCommitted, commitDraft } from "./draft.ts";
import { followedBy, reaches } from "./follows.ts";

export async function routeViaGit(deps: Deps, input: OwnerInput): Promise<DryRunDraft | Refusal | null> {
  const { edits, clusters, commandContext } = input;
  if (isRefusal(input.direct) || !mayCommit(input)) return null;
  const { draft, changes } = input.direct;
  const [direct] = objectChanges(changes);
  const repositories = deps.systems.repositories().filter((one) => reaches(one, edits.object.cluster));
  const cluster = clusters.get(edits.object.cluster);
  if (direct === undefined || cluster === null || repositories.length === 0) return null;
  const owners = await readOwners(input, cluster);
  if (isRefusal(owners)) return owners;
  if (owners === null || !isFromGit(owners.app, edits)) return null;
  const { app, parent } = owners;
  // The values of a HelmRelease are in the files of the app above it.
  const order = app.object.kind === "HelmRelease" ? [parent, app] : [app, parent];
  const [source] = order.flatMap((one) =>
    one ? followedBy(one, repositories).map((of) => ({ ...of, app: one })) : [],
  );
  if (source === undefined) return null;
  // Before Argo CD 3.1, a suspended app looks like one without automatic sync.
  const held = await pastChangesPort(deps).held();
  if (held.some(({ object }) => object.uid === app.ref.uid && fullName(object) === fullName(app.ref))) return null;
  const { suspendedAhead } = commandContext;
  if (suspendedAhead?.includes(fullName(app.ref))) return null;
  // A step that has nothing to change today is a commit on the day that it has.
  if (suspendedAhead !== undefined && fieldDifferences(direct.before, direct.after).length === 0)
    return { changes, draft: asCommitted(draft, direct, source.repository.settings.delivery) };
  const fields = edits.fields.filter((edit) => !isApplied(direct.before, edit));
  const commit = await planCommit(deps, { ...input, cluster, direct, app, parent, source }, fields);
  const routed = isRefusal(commit)
    ? commit
    : draft.isAtOnce === true && syncsByItself(app.object)
      ? await atOnce({ ...input, draft, changes }, { ...commit, cluster, app })
      : commitDraft(input.direct, commit);
  if (!isRefusal(routed)) return routed;
  if (commandContext.owner === "git") return { ...routed, isOfCommit: true };
  // A rollback stays possible while the Git host is down. So does a change that no app undoes by itself.
  const mayBeDirect = draft.restores !== undefined || !syncsByItself(app.object);
  if (!mayBeDirect || commandContext.approved !== undefined) return withWayOut(routed, app);
  return { changes, draft: { ...draft, highlights: [...(draft.highlights ?? []), `No commit: ${routed.message}`] } };
}

/** A request keeps the way that was approved. Ahead of a run, an earlier step may suspend the app. */
function mayCommit({ commandContext: { approved, isAhead, suspendedAhead } }: OwnerInput): boolean {
  if (isAhead === true && suspendedAhead === undefined) return false;
  return approved === undefined || commitIn(approved) !== undefined;
}

async function readOwners(
  { clusters, edits: { object } }: OwnerInput,
  cluster: Cluster,
): Promise<{ readonly app: App; readonly parent: App | null } | null | Refusal> {
  const live = await readLive(clusters, object);
  const app = isRefusal(live) ? live : await readOwner(cluster, live);
  if (app === null || isRefusal(app)) return app;
  const parent = await readOwner(cluster, app);
  return isRefusal(parent) ? parent : { app, parent };
}

/** People suspend an app to change the cluster directly, and tell it to ignore the replicas that something else sets. */
function isFromGit({ object: app }: App, { object, fields }: Edits): boolean {
  const ignoresReplicas = listAt(app, "spec", "ignoreDifferences").some(
    (rule) =>
      ["*", object.kind.kind].includes(textAt(rule, "kind")) &&
      ["", object.name].includes(textAt(rule, "name")) &&
      [...listAt(rule, "jsonPointers"), ...listAt(rule, "jqPathExpressions")].some((one) =>
        /^[./]spec[./]replicas$/.test(textAt(one)),
      ),
  );
  return !isSuspended(app) && !(ignoresReplicas && fields.some(({ path }) => startsWith(path, replicasPath)));
}

function withWayOut(refusal: Refusal, app: App): Refusal {
  if (refusal.code === "already-so") {
    const command = `apps ${fullName(app.ref)}`;
    return {
      ...refusal,
      hint: `See why the cluster differs: \`/ops ${command}\``,
      choices: [{ label: "Show the app", command }],
    };
  }
  if (!syncsByItself(app.object)) return refusal;
  const command = suspendCommand(app, hourMs);
  return {
    ...refusal,
    hint: `${refusal.hint} To change only the cluster, type \`/ops ${command}\` and then repeat your command.`,
    choices: [{ label: "Suspend the app for 1h", command }],
  };
}
