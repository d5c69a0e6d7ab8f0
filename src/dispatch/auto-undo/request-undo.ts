// Turns the undo that was approved with a change into a request of its own, which the executor runs like any other.

import { newRequestId } from "../../core/ids.ts";
import type { UndoneChange } from "../../core/records/auto-undo.ts";
import { activeBreakGlassUse, changeStartedAt, type Request } from "../../core/records/request.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { decideNow } from "../decide/decide-now.ts";
import { asApprovedUndo } from "../decide/demanded-undo.ts";
import { commandContextOfRequest, contextAsRequester } from "../execute/context.ts";
import type { CommandDeps } from "../handling.ts";
import { invokeAgain } from "../parse/invoke-again.ts";
import { preparePlan } from "../plan/prepare.ts";
import { createDerivedRequest } from "../request/create-derived.ts";
import { checkAsApproved, notAsApproved } from "./as-approved.ts";
import { checkUnchanged, checkUndoFits } from "./check.ts";
import { recordAutoUndo } from "./record.ts";

/** Returns null once the request is stored. A halt or a freeze does not stop that: the request waits for their end. */
export async function requestUndo(
  commandDeps: CommandDeps,
  change: Request,
  { why, until }: Pick<UndoneChange, "why" | "until">,
): Promise<Refusal | null> {
  const { deps } = commandDeps;
  const { autoUndo, digestKey } = change;
  const planned = change.plan.undoIfWorse;
  const action = planned && deps.verbs.get(planned.verb);
  if (planned === undefined || action === undefined || autoUndo?.state !== "armed") return notAsApproved;
  const execution = await contextAsRequester(commandDeps, change);
  if (isRefusal(execution)) return execution;
  const { requester: person, clusters } = execution;
  if (isRefusal(person)) return person;
  const left = { ...(change.afterChange?.left ?? autoUndo.left), since: changeStartedAt(change) ?? change.createdAt };
  const live = await checkUnchanged(clusters, change.plan, left);
  if (isRefusal(live)) return live.code === "stale-object" && awaitsSync(change) ? notSyncedYet : live;
  const invoked = await invokeAgain(clusters, action, planned);
  if (isRefusal(invoked)) return invoked;
  const [now, requestId] = [deps.clock.now(), newRequestId(deps.random)];
  const owner = planned.byOwner?.owner ?? "cluster";
  const ofUndo = { requestedAt: now, requestId, owner, undoes: change.plan.changes } as const;
  const commandContext = { ...commandContextOfRequest(change, person), ...ofUndo };
  const ports = commandDeps.portsFor(person, action);
  const { args, invocation } = invoked;
  const plan = await preparePlan(deps, ports, { action, args, invocation, commandContext, digestKey });
  if (isRefusal(plan)) return plan;
  const unfit = (await checkAsApproved(ports, change, plan)) ?? (await checkUndoFits(clusters, plan, left));
  if (unfit !== null) return unfit;
  const breakGlass = activeBreakGlassUse(change) === null ? {} : ({ isByBreakGlass: true } as const);
  const undoes = { request: change.id, met: change.requirement, ...breakGlass, left, why, until };
  const created = await createDerivedRequest(deps, change, {
    invoked,
    plan,
    commandContext,
    digestKey,
    undoes,
    decide: async (question) => asApprovedUndo(deps, undoes, await decideNow(deps, question, { throughFreezes: true })),
    deliveryKey: `auto-undo:${requestId}`,
    // The change and its undo are stored together, so two replicas or a crash can't request it twice.
    admits: async (tx) => {
      const stored = await tx.requests.get(change.id);
      if (stored?.autoUndo?.state !== "armed" || stored.state === "superseded")
        return refuse("request-over", "It was called off.", "");
      const message = `${why} The bot undoes ${change.id} by ${requestId}: ${plan.title}.`;
      await recordAutoUndo(deps, tx, stored, {
        autoUndo: { state: "requested", by: requestId, says: message },
        notifies: false,
      });
      return null;
    },
  });
  return isRefusal(created) ? created : null;
}

const awaitsSync = ({ state, execution }: Request): boolean =>
  state === "verifying" && execution?.commit !== undefined && execution.commit.isSynced !== true;

const notSyncedYet = refuse("busy", "The workload is not as the commit leaves it.", "");
