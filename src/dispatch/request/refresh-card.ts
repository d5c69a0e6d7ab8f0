// Updates a card with its possible approvers or its progress, outside the transaction that stores the request.

import { objectDiff } from "../../changes/display/object.ts";
import type { Progress } from "../../core/ports/clusters.ts";
import { cacheIfLarge } from "../../core/records/large-request.ts";
import type { Request } from "../../core/records/request.ts";
import { isApprovedWithRun } from "../../core/records/request.ts";
import type { Deps } from "../deps.ts";
import { notifyOfBrokenPod } from "./broken-pod-notice.ts";
import { cardStatus } from "./card-status.ts";
import { type DigestDeps, updateDigestsNow } from "./digest.ts";
import { buildStepCard, type CardDeps } from "./messages.ts";
import { haltFor } from "./on-hold.ts";
import { refreshesDigests } from "./run-transition.ts";

export type RefreshCardDeps = Pick<Deps, "store" | "people" | "policy" | "onCall" | "clock"> & CardDeps & DigestDeps;

/** Until the request starts, this also updates its approvers' direct messages. Each has a transaction of its own. */
export async function refreshCard(deps: RefreshCardDeps, request: Request, progress: Progress | null): Promise<void> {
  await Promise.all([putCard(deps, request, progress), refreshesDigests(request) && updateDigestsNow(deps, request)]);
  if (progress?.broken !== undefined) await notifyOfBrokenPod(deps, request, progress.broken);
}

async function putCard(deps: RefreshCardDeps, request: Request, progress: Progress | null): Promise<void> {
  if (isApprovedWithRun(request)) return;
  if (progress === null && request.state !== "pending" && request.state !== "planned") return;
  if (request.state === "planned") await cacheIfLarge(request.plan, objectDiff);
  const missing = progress === null ? (await cardStatus(deps, request)).missing : undefined;
  await deps.store.transact(
    async (tx) => {
      const current = await tx.requests.get(request.id);
      if (current === null) return;
      // A heartbeat may have changed the revision, so progress compares only the state and is not lost.
      const isCurrent = progress === null ? current.revision === request.revision : current.state === request.state;
      if (!isCurrent) return;
      const halted = await haltFor(tx, current.requester);
      await tx.outbox.put(buildStepCard(deps, current, { halted, progress, missing }));
    },
    { request: request.id },
  );
}
