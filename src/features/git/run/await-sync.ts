// Waits until each app has synced the commit and the workload has the planned values.

import { canonicalJson } from "../../../core/json/digest.ts";
import { textAt } from "../../../core/json/json.ts";
import { fullName } from "../../../core/kube/kube.ts";
import type { GoalOutcome } from "../../../core/ports/clusters.ts";
import type { CommitProgress, LinkedCommit } from "../../../core/records/commit-progress.ts";
import type { CommittedApp } from "../../../core/records/git.ts";
import type { Request } from "../../../core/records/request.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { checkStillAllowed, freshContextAsRequester } from "../../../dispatch/api/execution.ts";
import { checkNotStopped } from "../../../dispatch/api/policy.ts";
import { endEarly } from "../../../dispatch/api/temporary-changes.ts";
import type { ExecutionContext } from "../../../dispatch/handling.ts";
import { appTitle, isArgo, syncsByItself } from "../../../kubernetes/gitops/app.ts";
import { checkRendered } from "../plan/check-rendered.ts";
import { checkUndoMaySync } from "../undo/checks.ts";
import { checkJobs } from "./jobs.ts";
import { formatDifference } from "./live-values.ts";
import { appReader, type ObservedApp, type ReadApp } from "./read-app.ts";
import { record, showWait } from "./record.ts";
import { type Replacement, type ReplacementWatch, watchForReplacement } from "./replaced.ts";
import { type CommitRun, commitProgress, isWorthWaiting, shortId, storedRequest } from "./run.ts";
import { askToRefresh, isSyncDue, syncToCommit } from "./sync.ts";

const [minPollMs, maxPollMs] = [250, 5_000];

interface SyncContext {
  readonly acting: ExecutionContext;
  readonly run: CommitRun;
  readonly commit: LinkedCommit;
  readonly readApp: ReadApp;
  /** What this process has rendered as approved: the commit, and the spec of each app that it syncs. */
  readonly rendered: Set<string>;
  /** The suspended apps, which are not waited for. */
  readonly suspended: Set<CommittedApp>;
  readonly replacement: ReplacementWatch;
  /** When this process first saw that a suspended app has read the commit. */
  readonly fetchedAt: Map<CommittedApp, number>;
}

/** While the poll has to wait, the result is `aborted`, and its message says what it waits for. */
type PollResult = GoalOutcome | Replacement | null;

/** Returns null once all is synced. */
export async function awaitSync(
  execution: ExecutionContext,
  run: CommitRun,
  signal: AbortSignal,
): Promise<GoalOutcome | null> {
  const { clock } = run.deps;
  const { landed, isSynced } = commitProgress(await storedRequest(run));
  if (landed === undefined) return { kind: "aborted", message: "The commit is not in its branch." };
  const readApp = appReader(run, execution.clusters, landed.id);
  const [rendered, suspended] = [new Set(landed.isExact ? [landed.id] : []), new Set<CommittedApp>()];
  const replacement = watchForReplacement(execution, run, landed.id);
  const context = {
    acting: execution,
    run,
    commit: landed,
    readApp,
    rendered,
    suspended,
    replacement,
    fetchedAt: new Map(),
  };
  for (const startedAt = clock.now(); isSynced !== true;) {
    const request = await storedRequest(run);
    suspended.clear();
    const polled = await pollApps(context, request);
    if (polled !== null && "head" in polled) return endAsReplaced(run, polled);
    const progress: CommitProgress = { isSynced: true, ...(suspended.size > 0 && { isSuspended: true }) };
    if (polled === null && !isRefusal(await record(run, { progress, says: "" }))) break;
    if (polled?.kind === "failed") return polled;
    if (polled !== null) await showWait(run, request, polled.message);
    await clock.wait(Math.min(maxPollMs, Math.max(minPollMs, (clock.now() - startedAt) / 10)), signal);
    if (signal.aborted) return polled ?? waitingOutcome("The watch ended.");
  }
  return null;
}

/** It is no failure, which would count against the revision. */
async function endAsReplaced(run: CommitRun, { head, message }: Replacement): Promise<GoalOutcome> {
  await record(run, { progress: { replacedAt: head } });
  return { kind: "aborted", message };
}

const waitingOutcome = (message: string): GoalOutcome => ({ kind: "aborted", message: message.trim() });

async function pollApps(context: SyncContext, request: Request): Promise<PollResult> {
  const { acting, run, commit } = context;
  const [first] = run.change.apps;
  // The check before the bot's sync covers the commit too.
  const earlyRefusal = first?.isSyncedByBot === true ? null : await checkRenderOnce(context, request, commit.id);
  if (earlyRefusal !== null) return refusalOutcome(context, earlyRefusal);
  for (const app of run.change.apps) {
    const result = await pollApp(context, request, app);
    if (result !== null) return result;
  }
  const lateRefusal = await checkRenderOnce(context, request, commit.id);
  if (lateRefusal !== null) return refusalOutcome(context, lateRefusal);
  const difference = await formatDifference(acting, request);
  if (difference === null) return context.suspended.size > 0 ? null : checkJobs(acting.clusters, run.change);
  return (await context.replacement.lately(request)) ?? waitingOutcome(difference);
}

async function pollApp(context: SyncContext, request: Request, planned: CommittedApp): Promise<PollResult> {
  const { acting, run, commit, readApp } = context;
  const app = await readApp(planned.app);
  if (isRefusal(app)) return app.code === "no-such-target" ? refusalOutcome(context, app) : waitingOutcome(app.message);
  const { state, object } = app;
  const title = appTitle(object);
  if (textAt(object, "metadata", "uid") !== planned.app.uid)
    return { kind: "failed", message: `Somebody deleted ${title} and created it again.` };
  if (request.plan.end !== undefined && !syncsByItself(object))
    return endSuspension(context, request, { planned, app });
  // A suspended app syncs nothing, though Argo CD calls it synced once Git has the hot fix that the cluster has.
  if (!planned.isSyncedByBot && !syncsByItself(object) && (await formatDifference(acting, request)) === null) {
    context.suspended.add(planned);
    return null;
  }
  if (state.kind === "synced") return null;
  if (state.kind === "failed") return { kind: "failed", message: `The sync of ${title} failed. ${state.why}`.trim() };
  if (state.kind === "syncing") return waitingOutcome(`Waiting for a sync of ${title} to end. ${state.why}`);
  const isSelfSyncing = !planned.isSyncedByBot || !isArgo(object);
  const replaced = isSelfSyncing || isSyncDue(request, app) ? await context.replacement.lately(request) : null;
  if (replaced !== null) return replaced;
  if (isSelfSyncing) await askToRefresh(acting, run, app);
  else if (isSyncDue(request, app)) {
    const refusal = await syncIfAllowed(context, request, app);
    if (refusal !== null && !isRefusal(refusal)) return refusal;
    if (refusal !== null) return refusalOutcome(context, refusal);
  }
  return waitingOutcome(`Waiting for ${title} to sync ${shortId(commit.id)}. ${state.why}`);
}

/** Asks for the end of the request's own suspension. Its job refuses that during a halt or a freeze, and without proof. */
async function endSuspension(
  context: SyncContext,
  request: Request,
  { planned, app }: { readonly planned: CommittedApp; readonly app: ObservedApp },
): Promise<PollResult> {
  const { acting, run, replacement } = context;
  const { deps, id } = run;
  if (!(await app.hasFetched())) {
    await askToRefresh(acting, run, app);
    return waitingOutcome(`Waiting for ${appTitle(app.object)} to read the commit.`);
  }
  const replaced = await replacement.now(request);
  if (replaced?.isTakenBack === true)
    return { ...replaced, message: `${replaced.message} ${app.ref.name} stays suspended.` };
  const fetchedAt = context.fetchedAt.get(planned) ?? deps.clock.now();
  context.fetchedAt.set(planned, fetchedAt);
  const stays = await deps.store.transact(async (tx) => {
    const suspension = await tx.temporaryChanges.get(id);
    if (suspension?.ending !== null) return false;
    if ((suspension.hold?.checkedAt ?? 0) > fetchedAt) return true;
    await endEarly(deps, tx, suspension, "Git has the rollback.");
    return false;
  });
  if (stays) {
    context.suspended.add(planned);
    return null;
  }
  deps.nudge();
  return waitingOutcome(`Waiting for the suspension of ${appTitle(app.object)} to end.`);
}

async function syncIfAllowed(
  context: SyncContext,
  request: Request,
  app: ObservedApp,
): Promise<Refusal | Replacement | null> {
  const { run, rendered } = context;
  const { deps } = run;
  if (deps.clock.now() > (commitProgress(request).landed?.at ?? 0) + request.plan.verifyWithinMs)
    return refuse("expired", "The time for the sync is over.", `Sync it: \`/ops sync ${fullName(app.ref)}\``);
  const stopRefusal = await checkNotStopped(run.deps, request);
  if (stopRefusal !== null) return stopRefusal;
  const spec = `${fullName(app.ref)} ${canonicalJson(app.object.spec ?? null)}`;
  // After a render, the next poll reads the app again.
  if (!rendered.has(spec)) return checkRenderOnce(context, request, spec);
  const replaced = await context.replacement.now(request);
  if (replaced !== null) return replaced;
  const execution = await freshContextAsRequester(context.acting, request);
  if (isRefusal(execution)) return execution;
  const refusal = (await checkStillAllowed(deps, request)) ?? (await checkUndoMaySync(execution, request));
  return refusal ?? syncToCommit(execution, run, app);
}

async function checkRenderOnce(
  { acting, commit, rendered }: SyncContext,
  request: Request,
  key: string,
): Promise<Refusal | null> {
  const refusal = rendered.has(key) ? null : await checkRendered(acting, request, commit.id);
  if (refusal === null) rendered.add(key).add(commit.id);
  return refusal;
}

function refusalOutcome({ run, commit }: SyncContext, refusal: Refusal): GoalOutcome {
  if (isWorthWaiting(refusal)) return waitingOutcome(`The sync waits: ${refusal.message}`);
  const summary = `Commit ${shortId(commit.id)} is in ${run.change.branch}, but the bot stops here.`;
  return { kind: "failed", message: `${summary} ${refusal.message} ${refusal.hint}` };
}
