// Finds out whether an armed undo could run now, so that its card promises nothing else.
// It plans the undo only when something that the plan depends on has changed.

import { type Digest, digestOf } from "../../core/json/digest.ts";
import type { StateAfterChange } from "../../core/records/auto-undo.ts";
import { findCommit } from "../../core/records/git.ts";
import { helmUpgradeVerb, releaseIn, revisionAfter } from "../../core/records/helm.ts";
import type { Request } from "../../core/records/request.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { requireCluster } from "../../kubernetes/live/live.ts";
import { workloadStateOf } from "../../kubernetes/workload-state.ts";
import { decideAgain } from "../decide/decide-again.ts";
import { asApprovedUndo } from "../decide/demanded-undo.ts";
import type { Deps } from "../deps.ts";
import { contextAsRequester } from "../execute/context.ts";
import { isTransient } from "../execute/transient.ts";
import type { CommandDeps, ExecutionContext } from "../handling.ts";
import { decideDerivedRequest } from "../request/create-derived.ts";
import { awaitsSync, checkStillInPlace, isAsLeft, stateLeftBy } from "./check.ts";
import { approvalOf, planUndo } from "./plan-undo.ts";

type Review =
  /** `plannedFor` is absent while nothing has changed since the change. */
  | { readonly kind: "possible"; readonly plannedFor?: Digest }
  /** `blocked` can pass, as when somebody syncs the commit that waits. `lost` is final. */
  | { readonly kind: "blocked" | "lost"; readonly message: string }
  | { readonly kind: "unknown" };

/** A Git host or a chart repository may also be briefly unreachable, and somebody's Helm upgrade may be running. */
export const isRetryable = (refusal: Refusal): boolean =>
  isTransient(refusal) || refusal.code === "target-unreachable" || refusal.code === "target-locked";

function toReview(refusal: Refusal, kind: "blocked" | "lost"): Review {
  const { code, message } = refusal;
  if (code === "groups-too-old" || code === "target-locked") return { kind: "blocked", message };
  if (isRetryable(refusal)) return { kind: "unknown" };
  return { kind: code === "stale-object" ? "lost" : kind, message };
}

export async function reviewUndo(commandDeps: CommandDeps, change: Request): Promise<Review> {
  const { autoUndo } = change;
  const left = stateLeftBy(change);
  if (autoUndo?.state !== "armed" || left === null || awaitsSync(change)) return { kind: "unknown" };
  const execution = await contextAsRequester(commandDeps, change);
  if (isRefusal(execution)) return toReview(execution, "lost");
  const changes = await digestChanges(execution, change, left);
  if (isRefusal(changes)) return toReview(changes, "blocked");
  const isKnown = autoUndo.obstacle === undefined && (changes === null || changes === autoUndo.plannedFor);
  const undo = isKnown ? null : await planUndo(execution, change);
  const decided = undo === null || isRefusal(undo) ? undo : await decideDerivedRequest(execution.deps, change, undo);
  if (isRefusal(decided)) return toReview(decided, "blocked");
  return { kind: "possible", ...(changes !== null && { plannedFor: changes }) };
}

/** Sums up what differs from the time of the change: in the workload, its owner and the policy's answer. null: nothing. */
async function digestChanges(
  execution: ExecutionContext,
  change: Request,
  left: StateAfterChange,
): Promise<Digest | Refusal | null> {
  const { deps } = execution;
  const live = await checkStillInPlace(execution, change, left);
  if (isRefusal(live)) return live;
  const owner = await readOwnerVersion(execution, change);
  if (isRefusal(owner)) return owner;
  const state = workloadStateOf(live.object);
  const workload = isAsLeft(live.object, left) && state.replicas === left.replicas ? null : { ...state };
  // The policy may refuse the change and still allow its undo, which only a plan shows. So that is planned each time.
  const policy = (await isStillApproved(deps, change)) ? null : deps.clock.now();
  const parts = [workload, owner, policy];
  return parts.every((part) => part === null) ? null : digestOf([...parts, deps.policy().digest]);
}

/** The question about a change includes those about its undo. */
async function isStillApproved(deps: Deps, change: Request): Promise<boolean> {
  const decision = await decideAgain(deps, change, change.plan, { throughFreezes: true });
  return (await asApprovedUndo(deps, approvalOf(change), decision)).kind === "allow";
}

/** Returns null while Git or the release is as the change left it. */
async function readOwnerVersion(
  { portsFor, requester, clusters }: ExecutionContext,
  change: Request,
): Promise<string | Refusal | null> {
  if (isRefusal(requester)) return requester;
  const { verb, changes } = change.plan;
  if (findCommit(changes) !== undefined)
    return portsFor(requester, { kind: "change", name: verb }).commitUndos?.readLaterHead(clusters, change) ?? null;
  const release = releaseIn(changes);
  if (release === undefined) return null;
  const ports = portsFor(requester, { kind: "change", name: helmUpgradeVerb });
  const cluster = requireCluster(ports.clusters, release.cluster);
  const history = isRefusal(cluster) ? cluster : await (await cluster.helm(ports.manifests)).history(release);
  if (isRefusal(history)) return history;
  const version = `${history[0]?.revision} ${history[0]?.status}`;
  return version === `${revisionAfter(release)} deployed` ? null : version;
}
