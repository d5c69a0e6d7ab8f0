// Recovers an interrupted execution: checks what was already done, repeats nothing blindly, and finishes it.

import type { Holder } from "../../approvals/lifecycle/events.ts";
import { unreadable } from "../../approvals/lifecycle/unreadable.ts";
import { meetingEach } from "../../approvals/policy/strictest.ts";
import { quorumOf } from "../../approvals/quorum/who-counts.ts";
import type { RequestId } from "../../core/ids.ts";
import { releaseIn } from "../../core/records/helm.ts";
import { changesOnlySettings, objectChanges } from "../../core/records/plan.ts";
import { type Request, standingGlass } from "../../core/records/request.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { decideAgain } from "../decide/decide-again.ts";
import { denied } from "../decide/denied.ts";
import { lookAfresh } from "../decide/look-afresh.ts";
import { lookAt } from "../decide/standings.ts";
import { clusterConfig, type Deps } from "../deps.ts";
import { glassNow, goesThroughFreezes } from "../emergencies/break-glass.ts";
import type { Acting, Executing } from "../handling.ts";
import { checkStart } from "../hooks.ts";
import { notKnownHere } from "../known-here.ts";
import { againText } from "../parse/command-text.ts";
import { haltOver } from "../request/on-hold.ts";
import { transition } from "../request/transition.ts";
import { carryOut } from "./carry-out.ts";
import { finish } from "./execute.ts";
import { actAs, type JobOutcome, leaseMs } from "./executing.ts";
import type { MustLeave } from "./leaving.ts";
import { mayWrite } from "./may-write.ts";
import { watch } from "./verify.ts";

const haltedAgainMs = 3_000;
/** A replica of the version that planned it takes it meanwhile. */
const newerAgainMs = 3_000;

/** A request whose lease ran out is taken over under the next fence; one that is held goes on by itself. */
export async function recover(executing: Executing, id: RequestId, mustLeave: MustLeave): Promise<JobOutcome> {
  const { deps } = executing;
  const request = await deps.store.requests.get(id);
  if (
    request === null ||
    request.execution === null ||
    (request.state !== "executing" && request.state !== "verifying")
  )
    return { kind: "done" };
  if (deps.clock.now() < request.execution.leaseUntil) return { kind: "later", at: request.execution.leaseUntil };
  if (notKnownHere(deps, request) !== null) return { kind: "later", at: deps.clock.now() + newerAgainMs };
  // Recovery bumps resource versions in the cluster, so it waits during a halt too.
  const isHalted = request.state === "executing" && (await haltOver(deps.store, request.requester)) !== null;
  if (isHalted && !changesOnlySettings(request.plan)) return { kind: "later", at: deps.clock.now() + haltedAgainMs };
  const acting = await whoLooks(executing, request);
  if (isRefusal(acting) && acting.code === "identity-unknown") return { kind: "later", at: deps.clock.now() + leaseMs };
  const taken = await transition(deps, id, { kind: "recovered", runner: deps.runner, leaseMs });
  // Held again since it was read: its job is this one, which must not be lost.
  if (isRefusal(taken) || taken.execution === null) return { kind: "later", at: deps.clock.now() + leaseMs };
  const holder: Holder = { runner: deps.runner, fence: taken.execution.fence };
  deps.log.info("interrupted execution is looked up", { request: id, state: taken.state });
  if (isRefusal(acting)) {
    await transition(deps, id, { kind: "ended", ...holder, ...endUnseen(taken, acting) });
    return { kind: "done" };
  }
  if (taken.state === "verifying") {
    watch(acting, taken, holder);
    return { kind: "done" };
  }
  lookAfresh(deps, taken);
  const carried = await carryOut(acting, taken, { holder, mustLeave, maySend: (now) => stillMay(deps, now) });
  await finish(acting, taken, { holder, carried });
  return { kind: "done" };
}

/** Acts as the requester. If they are gone and no cluster of the plan impersonates, the bot checks as itself. */
async function whoLooks(executing: Executing, request: Request): Promise<Acting | Refusal> {
  if (request.isUnreadable === true) return unreadable(request);
  const { deps } = executing;
  const acting = await actAs(executing, request);
  if (!isRefusal(acting) || acting.code === "identity-unknown") return acting;
  const objects = objectChanges(request.plan.changes);
  const knowsPeople = objects.some(({ object }) => clusterConfig(deps, object.cluster)?.impersonation !== undefined);
  return knowsPeople || releaseIn(request.plan.changes) !== undefined || request.under !== undefined
    ? acting
    : { ...executing, requester: acting, clusters: deps.clusters };
}

/** Nobody may check in place of a requester who is gone. The outcome stays unknown, and a person must look. */
function endUnseen(
  request: Request,
  refusal: Refusal,
): { outcome: "failed" | "unknown" | "unconfirmed"; says: string } {
  const why = `It was interrupted, and can't be checked as the requester: ${refusal.message}`;
  if (request.state === "verifying") return { outcome: "unconfirmed", says: `Not confirmed. ${why}` };
  if ((request.execution?.steps.length ?? 0) === 0) return { outcome: "failed", says: `Nothing was sent. ${why}` };
  return {
    outcome: "unknown",
    says: `Outcome unknown. ${why} Check the objects before you request it again.`,
  };
}

/**
 * A change that was not sent before the interruption starts only if it could be claimed now: in time, allowed, not
 * frozen, and with approvals that still count.
 */
async function stillMay(deps: Deps, request: Request): Promise<Refusal | null> {
  const through = { throughFreezes: goesThroughFreezes(deps, request) };
  const forbids = (await mayWrite(deps, request, through)) ?? (await checkStart(deps, request));
  if (forbids !== null) return forbids;
  if (request.startBy !== null && deps.clock.now() >= request.startBy) {
    return refuse("expired", "The approval expired while the bot was down.", againText(deps.verbs, request));
  }
  const decision = await decideAgain(deps, request, request.plan, through);
  if (isRefusal(decision)) return decision;
  if (decision.kind === "deny") return denied(decision, { verb: request.invocation.verb });
  const asked = decision.kind === "approvals" ? decision.requirement : null;
  const { requirement } = request;
  const needed = requirement === null || asked === null ? (requirement ?? asked) : meetingEach(requirement, asked);
  const { standings, unknown } = await lookAt(deps.people, request);
  if (unknown !== null) return unknown;
  if (quorumOf({ ...request, requirement: needed }, standings).met) return null;
  if (standingGlass(request) !== null) return glassNow(deps, request, request.plan);
  return refuse("not-eligible", "The approvals no longer count.", againText(deps.verbs, request));
}
