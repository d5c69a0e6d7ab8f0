// Reads the object of a call with an unknown outcome, under a lease that lasts as long as the read.

import type { KubeObject } from "../../core/kube/kube.ts";
import type { Cluster } from "../../core/ports/clusters.ts";
import type { PreviewedChange } from "../../core/records/object-change.ts";
import type { Request } from "../../core/records/request.ts";
import { isRefusal } from "../../core/refusal.ts";
import type { Deps } from "../deps.ts";
import type { ChangeStep, EarlyOutcome } from "../handling.ts";
import { leaseMs } from "./context.ts";
import { type Held, heldBy } from "./hold.ts";
import { unknownOutcome } from "./in-doubt.ts";
import { keepLeaseDuring } from "./keep-lease.ts";
import { lostOrHalted } from "./step.ts";
import { isOutage } from "./transient.ts";
import { transition } from "./transition.ts";
import { readFresh } from "./write-change.ts";

export type LookUp = ChangeStep<PreviewedChange> & { readonly cluster: Cluster };

type ReadResult = { readonly kind: "found"; readonly fresh: KubeObject | null } | Held | EarlyOutcome;

/** A connection that lost an answer is often down for some seconds. These tries need no valid approval. */
const readAttempts = 5;
const readAgainMs = 2_000;

export async function readWithRetries(deps: Deps, request: Request, task: LookUp): Promise<ReadResult> {
  for (let attempt = 1; ; attempt += 1) {
    const read = await readOnce(deps, request, task);
    if (read.kind !== "held" || attempt >= readAttempts) return read;

    const stop = await renewLease(deps, request, task, readAgainMs);
    if (stop !== null) return stop.kind === "held" ? read : stop;
    await deps.clock.wait(readAgainMs);
  }
}

export async function readOnce(deps: Deps, request: Request, task: LookUp): Promise<ReadResult> {
  const { change, cluster, holder } = task;
  const stop = await renewLease(deps, request, task);
  if (stop !== null) return stop;

  const fresh = await keepLeaseDuring(deps, { id: request.id, holder }, () => readFresh(cluster, change));
  if (!isRefusal(fresh)) return { kind: "found", fresh };
  return isOutage(fresh) ? heldBy(fresh) : unknownOutcome(change, request, fresh.message);
}

/** Returns null if the runner may go on. An expired lease holds the request, so that it can expire or be cancelled. */
export async function renewLease(
  deps: Deps,
  { id }: Request,
  { holder }: LookUp,
  waitMs = 0,
): Promise<Held | EarlyOutcome | null> {
  const alive = await transition(deps, id, { kind: "heartbeat", ...holder, leaseMs: waitMs + leaseMs });
  if (!isRefusal(alive)) return null;
  if (alive.code !== "expired") return lostOrHalted(alive);
  return { kind: "held", message: "It took too long to find out whether a call has arrived." };
}
