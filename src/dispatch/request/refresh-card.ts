// Updates a card with its possible approvers or its progress, outside the transaction that stores the request.

import type { Progress } from "../../core/ports/clusters.ts";
import type { Request } from "../../core/records/request.ts";
import { isCovered } from "../../core/records/request.ts";
import type { Deps } from "../deps.ts";
import { cardStanding } from "./card-standing.ts";
import { type CardDeps, cardOf } from "./messages.ts";
import { haltOver } from "./on-hold.ts";

export type Refreshing = Pick<Deps, "store" | "people" | "policy" | "onCall" | "clock"> & CardDeps;

export async function refreshCard(deps: Refreshing, request: Request, progress: Progress | null): Promise<void> {
  if (isCovered(request)) return;
  if (progress === null && request.state !== "pending" && request.state !== "planned") return;
  const missing = progress === null ? (await cardStanding(deps, request)).missing : undefined;
  await deps.store.transact(async (tx) => {
    const now = await tx.requests.get(request.id);
    if (now === null) return;
    // A heartbeat may have come between: progress is shown on the request as it is, so that it is not lost.
    const isCurrent = progress === null ? now.revision === request.revision : now.state === request.state;
    if (!isCurrent) return;
    const halted = await haltOver(tx, now.requester);
    await tx.outbox.put(cardOf(deps, now, { halted, progress, missing }));
  });
}
