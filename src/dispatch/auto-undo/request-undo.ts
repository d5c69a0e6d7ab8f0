// Turns the undo that was approved with a change into a request of its own, which the executor runs like any other.

import type { UndoneChange } from "../../core/records/auto-undo.ts";
import type { Request } from "../../core/records/request.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { contextAsRequester } from "../execute/context.ts";
import type { CommandDeps } from "../handling.ts";
import { createDerivedRequest } from "../request/create-derived.ts";
import { notAsApproved } from "./as-approved.ts";
import { awaitsSync, checkUndoFits, stateLeftBy } from "./check.ts";
import { approvalOf, planUndo } from "./plan-undo.ts";
import { recordAutoUndo } from "./record.ts";

/** Returns null once the request is stored. The executor makes all these checks again, under the workload's lock. */
export async function requestUndo(
  commandDeps: CommandDeps,
  change: Request,
  { why, until }: Pick<UndoneChange, "why" | "until">,
): Promise<Refusal | null> {
  const { deps } = commandDeps;
  const left = stateLeftBy(change);
  if (left === null) return notAsApproved;
  const execution = await contextAsRequester(commandDeps, change);
  if (isRefusal(execution)) return execution;
  const unfit = await checkUndoFits(execution, change, left);
  if (unfit !== null) return unfit.code === "stale-object" && awaitsSync(change) ? notSyncedYet : unfit;
  const undo = await planUndo(execution, change);
  if (isRefusal(undo)) return undo;
  const { requestId } = undo.commandContext;
  const created = await createDerivedRequest(deps, change, {
    ...undo,
    digestKey: change.digestKey,
    undoes: { ...approvalOf(change), left, why, until },
    deliveryKey: `auto-undo:${requestId}`,
    // The change and its undo are stored together, so two replicas or a crash can't request it twice.
    admits: async (tx) => {
      const stored = await tx.requests.get(change.id);
      if (stored?.autoUndo?.state !== "armed" || stored.state === "superseded")
        return refuse("request-over", "It was called off.", "");
      const message = `${why} The bot undoes ${change.id} by ${requestId}: ${undo.plan.title}.`;
      await recordAutoUndo(deps, tx, stored, {
        autoUndo: { state: "requested", by: requestId, says: message },
        notifies: false,
      });
      return null;
    },
  });
  return isRefusal(created) ? created : null;
}

const notSyncedYet = refuse("busy", "The workload is not as the commit leaves it.", "");
