// The first stage of a recovery: finds the request, and says whether this process may take it over now.

import { kindOfPlan } from "../../../changes/kinds/index.ts";
import type { RequestId } from "../../../core/ids.ts";
import { isHeld, isInDoubt } from "../../../core/records/applied-progress.ts";
import type { Request } from "../../../core/records/request.ts";
import { runsDuringHalt } from "../../../core/records/runs-during-halt.ts";
import type { Deps } from "../../deps.ts";
import { versionMismatch } from "../../known-version.ts";
import { haltFor } from "../../request/on-hold.ts";
import type { JobOutcome } from "../context.ts";
import { transition } from "../transition.ts";

const haltRetryMs = 3_000;
/** Meanwhile a replica of the version that planned the request can take it. */
const versionRetryMs = 3_000;

export async function findDueRequest(
  deps: Deps,
  id: RequestId,
): Promise<JobOutcome | { readonly kind: "due"; readonly request: Request }> {
  const request = await deps.store.requests.get(id);
  if (request === null || request.execution === null) return { kind: "done" };
  if (request.state !== "executing" && request.state !== "verifying") return { kind: "done" };

  const { execution } = request;
  const { clock } = deps;
  if (clock.now() < execution.leaseUntil) return { kind: "later", at: execution.leaseUntil };
  if (versionMismatch(deps, request) !== null) return { kind: "later", at: clock.now() + versionRetryMs };
  if (!(await waitsForHalt(deps, request))) return { kind: "due", request };

  if (isHeld(request)) await transition(deps, id, { kind: "held-by-halt" });
  return { kind: "later", at: clock.now() + haltRetryMs };
}

/** Recovery bumps resource versions in the cluster, so it waits during a halt too. */
async function waitsForHalt({ store }: Deps, request: Request): Promise<boolean> {
  if (request.state !== "executing" || runsDuringHalt(request)) return false;
  if (kindOfPlan(request.plan).recoversDuringHalt(request)) return false;
  // Nothing needs to be looked up, so the halt stops it as it stops any running request.
  if (isHeld(request) && request.execution?.steps.some(isInDoubt) === false) return false;
  return (await haltFor(store, request.requester)) !== null;
}
