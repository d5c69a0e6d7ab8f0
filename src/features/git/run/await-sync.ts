// Waits until each app has synced the commit and the workload has the planned values.

import { canonicalJson } from "../../../core/json/digest.ts";
import { textAt } from "../../../core/json/json.ts";
import { fullName } from "../../../core/kube/kube.ts";
import type { GoalOutcome } from "../../../core/ports/clusters.ts";
import type { CommitProgress, LinkedCommit } from "../../../core/records/commit-progress.ts";
import type { CommittedApp } from "../../../core/records/git.ts";
import type { Request } from "../../../core/records/request.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { refreshIdentities } from "../../../dispatch/decide/refresh-identities.ts";
import { actAs } from "../../../dispatch/execute/context.ts";
import { checkStillAllowed } from "../../../dispatch/execute/recover.ts";
import type { ExecutionContext } from "../../../dispatch/handling.ts";
import { endEarly } from "../../../dispatch/temporary/record.ts";
import { appTitle, isArgo, syncsByItself } from "../../../kubernetes/gitops/app.ts";
import { checkRendered } from "../plan/check-rendered.ts";
import { checkUndoMaySync } from "../undo/checks.ts";
import { formatDifference } from "./live-values.ts";
import { appReader, type ReadApp, type SeenApp } from "./read-app.ts";
import { record, showWait } from "./record.ts";
import { mayPass, progressOf, type Run, shortId, storedRequest } from "./run.ts";
import { checkNotStopped } from "./send.ts";
import { askToRefresh, isSyncDue, syncToCommit } from "./sync.ts";

const [minPollMs, maxPollMs] = [250, 5_000];

interface Following {
  readonly acting: ExecutionContext;
  readonly run: Run;
  readonly commit: LinkedCommit;
  readonly readApp: ReadApp;
  /** What this process has rendered as approved: the commit, and the spec of each app that it syncs. */
  readonly rendered: Set<string>;
  /** The apps that it does not wait for. */
  readonly suspended: Set<CommittedApp>;
}

/** `aborted` says what it waits for. */
type Look = GoalOutcome | null;

/** Returns null once all is synced. */
export async function awaitSync(acting: ExecutionContext, run: Run, signal: AbortSignal): Promise<GoalOutcome | null> {
  const { clock } = run.deps;
  const { landed, isSynced } = progressOf(await storedRequest(run));
  if (landed === undefined) return { kind: "aborted", says: "The commit is not in its branch." };
  const readApp = appReader(run, acting.clusters, landed.id);
  const [rendered, suspended] = [new Set(landed.isExact ? [landed.id] : []), new Set<CommittedApp>()];
  const following = { acting, run, commit: landed, readApp, rendered, suspended };
  for (const startedAt = clock.now(); isSynced !== true; ) {
    const request = await storedRequest(run);
    suspended.clear();
    const look = await lookAtAll(following, request);
    const progress: CommitProgress = { isSynced: true, ...(suspended.size > 0 && { isSuspended: true }) };
    if (look === null && !isRefusal(await record(run, { progress, says: "" }))) break;
    if (look?.kind === "failed") return look;
    if (look !== null) await showWait(run, request, look.says);
    await clock.wait(Math.min(maxPollMs, Math.max(minPollMs, (clock.now() - startedAt) / 10)), signal);
    if (signal.aborted) return look ?? waits("The watch ended.");
  }
  return null;
}

const waits = (says: string): GoalOutcome => ({ kind: "aborted", says: says.trim() });

async function lookAtAll(following: Following, request: Request): Promise<Look> {
  const { acting, run, commit } = following;
  const [first] = run.change.apps;
  // The check before the bot's sync covers the commit too.
  const differs = first?.isSyncedByBot === true ? null : await checkOnce(following, request, commit.id);
  if (differs !== null) return stoppedBy(following, differs);
  for (const app of run.change.apps) {
    const look = await lookAtApp(following, request, app);
    if (look !== null) return look;
  }
  const late = await checkOnce(following, request, commit.id);
  if (late !== null) return stoppedBy(following, late);
  const difference = await formatDifference(acting, request);
  return difference === null ? null : waits(difference);
}

async function lookAtApp(following: Following, request: Request, planned: CommittedApp): Promise<Look> {
  const { acting, run, commit, readApp } = following;
  const app = await readApp(planned.app);
  if (isRefusal(app)) return app.code === "no-such-target" ? stoppedBy(following, app) : waits(app.message);
  const { state, object } = app;
  const title = appTitle(object);
  if (textAt(object, "metadata", "uid") !== planned.app.uid)
    return { kind: "failed", says: `Somebody deleted ${title} and created it again.` };
  if (request.plan.end !== undefined && !syncsByItself(object)) return resume(following, app);
  // A suspended app syncs nothing, though Argo CD calls it synced once Git has the hot fix that the cluster has.
  if (!planned.isSyncedByBot && !syncsByItself(object) && (await formatDifference(acting, request)) === null) {
    following.suspended.add(planned);
    return null;
  }
  if (state.kind === "synced") return null;
  if (state.kind === "failed") return { kind: "failed", says: `The sync of ${title} failed. ${state.why}`.trim() };
  if (state.kind === "syncing") return waits(`Waiting for a sync of ${title} to end. ${state.why}`);
  if (!planned.isSyncedByBot || !isArgo(object)) await askToRefresh(acting, run, app);
  else if (isSyncDue(request, app)) {
    const refusal = await syncIfAllowed(following, request, app);
    if (refusal !== null) return stoppedBy(following, refusal);
  }
  return waits(`Waiting for ${title} to sync ${shortId(commit.id)}. ${state.why}`);
}

/** Ends the request's own suspension. An app that has not read the commit yet would deploy the bad release again. */
async function resume({ acting, run }: Following, app: SeenApp): Promise<Look> {
  const { deps, id } = run;
  if (!(await app.hasFetched())) {
    await askToRefresh(acting, run, app);
    return waits(`Waiting for ${appTitle(app.object)} to read the commit.`);
  }
  await deps.store.transact(async (tx) => {
    const suspension = await tx.temporaryChanges.get(id);
    if (suspension?.ending === null) await endEarly(deps, tx, suspension, "Git has the rollback.");
  });
  deps.nudge();
  return waits(`Waiting for the suspension of ${appTitle(app.object)} to end.`);
}

async function syncIfAllowed(following: Following, request: Request, app: SeenApp): Promise<Refusal | null> {
  const { run, rendered } = following;
  const { deps } = run;
  if (deps.clock.now() > (progressOf(request).landed?.at ?? 0) + request.plan.verifyWithinMs)
    return refuse("expired", "The time for the sync is over.", `Sync it: \`/ops sync ${fullName(app.ref)}\``);
  const stopped = await checkNotStopped(run, request);
  if (stopped !== null) return stopped;
  const spec = `${fullName(app.ref)} ${canonicalJson(app.object.spec ?? null)}`;
  // After a render, the next look reads the app again.
  if (!rendered.has(spec)) return checkOnce(following, request, spec);
  refreshIdentities(deps, request);
  const acting = await actAs(following.acting, request);
  if (isRefusal(acting)) return acting;
  const refusal = (await checkStillAllowed(deps, request)) ?? (await checkUndoMaySync(acting.clusters, request));
  return refusal ?? syncToCommit(acting, run, app);
}

async function checkOnce(
  { acting, commit, rendered }: Following,
  request: Request,
  key: string,
): Promise<Refusal | null> {
  const refusal = rendered.has(key) ? null : await checkRendered(acting, request, commit.id);
  if (refusal === null) rendered.add(key).add(commit.id);
  return refusal;
}

function stoppedBy({ run, commit }: Following, refusal: Refusal): GoalOutcome {
  if (mayPass(refusal)) return waits(`The sync waits: ${refusal.message}`);
  const stands = `Commit ${shortId(commit.id)} is in ${run.change.branch}, but the bot stops here.`;
  return { kind: "failed", says: `${stands} ${refusal.message} ${refusal.hint}` };
}
