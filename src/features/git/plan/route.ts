// Decides whether a verb's edits become a commit, and what happens where none can be made.

import { hintLines, joinLines } from "../../../core/hint.ts";
import { fullName } from "../../../core/kube/kube.ts";
import type { DryRunDraft, OwnerInput } from "../../../core/ports/owner.ts";
import { findCommit } from "../../../core/records/git.ts";
import { objectChanges } from "../../../core/records/plan.ts";
import { hintOf, isRefusal, type Refusal, withDetail, withHint } from "../../../core/refusal.ts";
import { hourMs } from "../../../core/time/duration.ts";
import { escapedText } from "../../../core/verbs/command-text.ts";
import { commandText } from "../../../dispatch/api/arguments.ts";
import type { Deps } from "../../../dispatch/deps.ts";
import { fieldDifferences } from "../../../kubernetes/diff.ts";
import { syncsByItself } from "../../../kubernetes/gitops/app.ts";
import { unmappedHint } from "../../../kubernetes/gitops/unmapped-hint.ts";
import { suspendCommand } from "../../../kubernetes/live/suspension.ts";
import type { App } from "./apps.ts";
import { planImmediateRollback } from "./at-once.ts";
import { type Checkout, withCheckout } from "./checkout.ts";
import { planCommit } from "./commit.ts";
import { asCommitted, commitDraft } from "./draft.ts";
import { withDrift } from "./drift.ts";
import { type DeployingApp, lookUpApp } from "./find-app.ts";
import { formatNewValues } from "./new-to-git.ts";
import { withObstacles } from "./obstacles.ts";
import { decideFromGit, formatDifferences, formatKeptInGit, isInCluster } from "./present-values.ts";

type Input = OwnerInput & DeployingApp;
type RouteResult = DryRunDraft | Refusal | null;

export async function routeViaGit(deps: Deps, ownerInput: OwnerInput): Promise<RouteResult> {
  const { direct, commandContext } = ownerInput;
  const deployed = mayCommit(ownerInput) ? await lookUpApp(deps, ownerInput) : null;
  if (deployed === "unlisted") return withMappingHint(direct);
  if (deployed === null || isRefusal(deployed)) return deployed;
  const input = { ...ownerInput, ...deployed };
  const { app, source } = deployed;
  if (commandContext.suspendedAhead?.includes(fullName(app.ref))) return null;
  if (app.isSuspended && !mayCommitWhileSuspended(ownerInput)) return withCommitHint(deps, input);
  if (commandContext.suspendedAhead !== undefined && !isRefusal(direct)) {
    const [change] = objectChanges(direct.changes);
    // A step that changes nothing today is still planned as a commit, since it may change something when it runs.
    if (change !== undefined && fieldDifferences(change.before, change.after).length === 0)
      return { ...direct, draft: asCommitted(direct.draft, change, source.repository.settings.delivery) };
  }
  const read = await withCheckout(deps, input, async (git) => ({ routed: await planFromGit(deps, input, git) }));
  if (!isRefusal(read)) return read.routed;
  if (!isRefusal(direct) || commandContext.approved !== undefined) return withoutCommit(input, read);
  return { ...direct, message: `${direct.message} Git may have something else: ${read.message}` };
}

/** A request keeps its approved route. For a step planned in advance, an earlier step may suspend the app or change the value. */
function mayCommit({ direct, commandContext: { approved, isAhead, suspendedAhead } }: OwnerInput): boolean {
  if (isAhead === true && (suspendedAhead === undefined || isRefusal(direct))) return false;
  return approved === undefined || findCommit(approved) !== undefined;
}

/**
 * People suspend an app to change the cluster directly, so only values that the cluster already has are committed. That is
 * possible if the verb refused, or if a rollback targets a bad revision. A runbook's step stays direct, as its approvers saw it.
 */
function mayCommitWhileSuspended({ direct, commandContext: { isStep, isAhead } }: OwnerInput): boolean {
  if (isStep === true || isAhead === true) return false;
  if (isRefusal(direct)) return true;
  return direct.draft.restores !== undefined && direct.draft.risks.some(({ kind }) => kind === "bad-revision");
}

/** Helm takes no change of an object with the risk `gitops-owns`, so the direct one is final. */
function withMappingHint(direct: OwnerInput["direct"]): RouteResult {
  if (isRefusal(direct) || !direct.draft.risks.some(({ kind }) => kind === "gitops-owns")) return null;
  const line = `No commit: no Argo CD app that you may read lists it. ${unmappedHint}`;
  return { ...direct, draft: { ...direct.draft, highlights: [...(direct.draft.highlights ?? []), line] } };
}

/** Says how to commit later, except for a step, which nobody repeats, and a rollback, which may then go further back. */
function withCommitHint({ verbs }: Deps, { direct, app, invocation, commandContext }: Input): RouteResult {
  const { isStep, isAhead } = commandContext;
  if (isRefusal(direct) || isStep === true || isAhead === true || direct.draft.restores !== undefined) return null;
  const line = `${app.ref.name} is suspended, so only the cluster changes. To commit it afterwards, repeat the command.`;
  const draft = { ...direct.draft, highlights: [...(direct.draft.highlights ?? []), line] };
  const action = verbs.get(invocation?.verb ?? "");
  if (invocation === undefined || action === undefined) return { ...direct, draft };
  const { undoIfWorse: _undoIfWorse, via: _via, ...args } = invocation.args;
  const offer = {
    label: "Keep it: plan a commit",
    command: escapedText(commandText(action, args)),
    reminder: `Only the cluster was changed. Unless it is committed, ${app.ref.name} reverts it after its suspension.`,
  };
  return { ...direct, draft: { ...draft, offer } };
}

async function planFromGit(deps: Deps, input: Input, git: Checkout): Promise<RouteResult> {
  const { direct, app, live } = input;
  const decided = await decideFromGit(input, live, git.declared);
  if (isRefusal(decided)) return decided;
  const isAlreadyInCluster = isInCluster(decided, live);
  if (app.isSuspended && !isAlreadyInCluster) return null;
  const commit = await withDrift(deps, { ...input, ...git }, await planCommit(deps, { ...input, decided }, git));
  const refuseCommit = (refusal: Refusal) => {
    const message = `The cluster has this already, and Git does not. ${refusal.message}`;
    return withoutCommit(
      input,
      isAlreadyInCluster && refusal.code !== "already-so" ? { ...refusal, message } : refusal,
    );
  };
  if (isRefusal(commit)) return refuseCommit(commit);
  const highlights = [
    ...(decided.draft.highlights ?? []),
    ...formatDifferences(decided, live, git.declared),
    ...formatKeptInGit(decided, live, git.declared),
    ...formatNewValues(commit.change),
    ...commit.highlights,
  ];
  const planned = { ...decided, draft: { ...decided.draft, highlights } };
  const isAtOnce =
    !isRefusal(direct) && !isAlreadyInCluster && direct.draft.isAtOnce === true && syncsByItself(app.object);
  const drafted = isAtOnce
    ? await planImmediateRollback({ ...input, ...planned, changes: direct.changes }, { ...commit, app })
    : commitDraft(planned, commit);
  const isNeededInCluster = !isAtOnce && !isAlreadyInCluster;
  const result = isRefusal(drafted)
    ? drafted
    : await withObstacles(drafted, { ...input, repository: git.branch.repository, isNeededInCluster });
  return isRefusal(result) ? refuseCommit(result) : result;
}

function withoutCommit({ direct, app, commandContext }: Input, refusal: Refusal): RouteResult {
  if (commandContext.owner === "git") return withDetail({ kind: "of-commit" }, refusal);
  if (isRefusal(direct)) return refusal;
  const { draft } = direct;
  // A rollback stays possible while the Git host is down. So does a change that no app undoes by itself.
  const mayBeDirect = draft.restores !== undefined || !syncsByItself(app.object);
  if (!mayBeDirect || commandContext.approved !== undefined) return withNextStep(refusal, app);
  return { ...direct, draft: { ...draft, highlights: [...(draft.highlights ?? []), `No commit: ${refusal.message}`] } };
}

function withNextStep(refusal: Refusal, app: App): Refusal {
  if (refusal.code === "already-so") {
    const command = `apps ${fullName(app.ref)}`;
    return withHint(`See why the cluster differs: \`/ops ${command}\``, {
      ...refusal,
      choices: [{ label: "Show the app", command }],
    });
  }
  if (!syncsByItself(app.object)) return refusal;
  const command = suspendCommand(app, hourMs);
  // Further lines offer an entry of `places`, which stays last.
  const [first = [], ...offer] = hintLines(hintOf(refusal));
  const wayOut = `To change only the cluster, type \`/ops ${command}\` and then repeat your command.`;
  return withHint(joinLines([[first, wayOut], ...offer]), {
    ...refusal,
    choices: [...(refusal.choices ?? []), { label: "Suspend the app for 1h", command }],
  });
}
