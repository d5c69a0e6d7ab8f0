// Types, timeouts and functions that the steps of an execution share.

import { roleForVerb } from "../../core/kube/role.ts";
import type { Person } from "../../core/person.ts";
import type { Clusters } from "../../core/ports/clusters.ts";
import type { PlannedAccess } from "../../core/records/access.ts";
import { helmUpgradeVerb, releaseIn } from "../../core/records/helm.ts";
import type { Plan } from "../../core/records/plan.ts";
import type { Request } from "../../core/records/request.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import type { CommandContext } from "../../core/verbs/context.ts";
import { refreshIdentities } from "../decide/refresh-identities.ts";
import { checkSamePerson, lookUpRequester } from "../decide/requester.ts";
import type { ExecutionContext, ExecutionDeps } from "../handling.ts";
import { findVerb } from "../hooks.ts";
import { boundToDeleted } from "../plan/newly-deleted.ts";
import { preparePlan } from "../plan/prepare.ts";
import { ReadsOnce } from "../plan/reads-once.ts";
import { verbIsGone } from "../plugin-version.ts";
import { invokeAgain } from "../resolve/invoke-again.ts";

/** A write is abandoned after this; shorter than the lease, so that nothing is sent under a lease that is over. */
export const writeDeadlineMs = 5_000;
/** A claim lives this long without a heartbeat; recovery waits for its end. */
export const leaseMs = 10_000;
/** The lease while a result is watched. Nothing is sent then, so it can be longer. */
export const watchLeaseMs = 30_000;
/** The time limit for the clean-up after a successful write. */
export const finishDeadlineMs = 2_000;

/** `done`: nothing more to do for this job. `later`: try again at that time. */
export type JobOutcome = { readonly kind: "done" } | { readonly kind: "later"; readonly at: number };

/**
 * Uses the requester's current link and groups, never the stored ones. Refuses if the account now belongs to somebody
 * else, or if the directory refuses.
 */
export async function contextAsRequester(
  execution: ExecutionDeps,
  request: Request,
): Promise<ExecutionContext | Refusal> {
  const { deps } = execution;
  const requester = await lookUpRequester(deps, request);
  if (isRefusal(requester)) return requester;
  const mismatch = checkSamePerson(request.requester, requester);
  if (mismatch !== null) return mismatch;
  // Whichever verb was typed, the policy has decided an upgrade as `helm upgrade`.
  const verb = releaseIn(request.plan.changes)?.action === "upgrade" ? helmUpgradeVerb : request.invocation.verb;
  return { ...execution, requester, clusters: clustersAs(deps.clusters, requester, verb) };
}

/** For an irreversible step: this and the checks after it look everybody up again, past the cache. */
export function freshContextAsRequester(
  execution: ExecutionDeps,
  request: Request,
): Promise<ExecutionContext | Refusal> {
  refreshIdentities(execution.deps, request);
  return contextAsRequester(execution, request);
}

/**
 * Returns the clusters as the person sees them, with the role that an approval of this verb gives for dry runs and
 * writes.
 */
export function clustersAs(clusters: Clusters, person: Person, verb: string): Clusters {
  return clusters.as({ kind: "person", person, role: roleForVerb(verb) });
}

/** The context is the same at planning and at execution, except that the person is current. */
export function commandContextOfRequest(request: Request, person: Person): CommandContext {
  const { createdAt: requestedAt, id: requestId, askedIn } = request;
  const reason = request.reasonInPlan ?? request.reason;
  return { person, requestedAt, requestId, reason, channelId: askedIn.channelId };
}

export async function planAgain(
  execution: ExecutionContext,
  request: Request,
  reads = new ReadsOnce(),
): Promise<Plan | Refusal> {
  const { deps, requester } = execution;
  if (isRefusal(requester)) return requester;
  const action = findVerb(deps, request.invocation.verb);
  if (action === undefined) return verbIsGone(request.invocation.verb);
  const ports = reads.through(execution.portsFor(requester, action));
  const invoked = await invokeAgain(ports.clusters, action, request.invocation);
  if (isRefusal(invoked)) return invoked;
  const planWith = (approvedAccess: PlannedAccess | undefined): Promise<Plan | Refusal> =>
    preparePlan(deps, ports, {
      action,
      args: invoked.args,
      invocation: invoked.invocation,
      commandContext: {
        ...commandContextOfRequest(request, requester),
        approved: request.plan.changes,
        approvedUndo: request.plan.undo,
        approvedAccess,
        ...(request.plan.returns && { returns: request.plan.returns.request }),
      },
      digestKey: request.digestKey,
    });
  const first = await planWith(request.plan.access);
  // A grant keeps its approved list of gains. Another digest gets a new card, which needs today's list.
  const isOtherGrant = !isRefusal(first) && first.access?.kind === "grant" && first.digest !== request.plan.digest;
  const plan = isOtherGrant ? await planWith(undefined) : first;
  const bound = isRefusal(plan) ? plan : boundToDeleted(request.plan, plan);
  if (request.undoes === undefined) return bound;
  return (await execution.undoChecks.checkPlan(execution, request.undoes, { plan: bound, ports })) ?? bound;
}

/** Returns why nothing more may be sent for this request, or null. Called before each unsent change. */
export type MaySend = (request: Request) => Promise<Refusal | null>;
