// Counts the uses of a grant, posts them in its thread, and stops the open ones when it ends. Each runs in a transaction.

import { findObstacle, usesLeft } from "../../approvals/grant-use/standing.ts";
import { stopUse } from "../../approvals/lifecycle/grant-use.ts";
import { runStep } from "../../approvals/lifecycle/run-step.ts";
import { publicTitle } from "../../changes/harmless.ts";
import type { Tx } from "../../core/ports/store.ts";
import type { Grant } from "../../core/records/access.ts";
import { activeGrantUse, type Request } from "../../core/records/request.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import type { Deps } from "../deps.ts";
import { grantUseMessage } from "../render/grant-use.ts";
import { cardKey } from "./card-key.ts";
import { scheduleNotifications } from "./notify-others.ts";
import { storeStep } from "./store-step.ts";

/**
 * Call it in the transaction that stores the request, so that no crash and no second command gets between the two.
 * A use is not given back, whatever becomes of its request, because an outcome can be unknown.
 */
export async function takeUses(deps: Deps, tx: Tx, request: Request): Promise<Refusal | null> {
  const use = request.grantUse;
  if (use === undefined) return null;

  const grant = await tx.grants.get(use.grant);
  if (grant?.operate === undefined) throw new Error(`${request.id} uses ${use.grant}, which is no such grant`);

  const standing = { grant, roles: deps.inForce().access.roles, until: use.until, now: deps.clock.now() };
  const obstacle = findObstacle(standing, request);
  if (obstacle !== null)
    return refuse(
      "grant-over",
      `Nothing was requested. Grant ${grant.id} covered this a moment ago, but ${obstacle}.`,
      "To ask for approvals, type the command again.",
    );

  const uses = [...grant.operate.uses, { request: request.id, count: use.count }];
  const next: Grant = { ...grant, revision: grant.revision + 1, operate: { ...grant.operate, uses } };
  if (!(await tx.grants.replace(next, grant.revision)))
    throw new Error(`grant ${grant.id} changed within its own transaction`);
  return null;
}

/** Tells the grant's approvers, and those whom the rules notify of a request. The store reduces a private one to its id. */
export async function postUse(deps: Deps, tx: Tx, request: Request): Promise<void> {
  const use = request.grantUse;
  if (use === undefined) return;

  const [grant, granting] = [await tx.grants.get(use.grant), await tx.requests.get(use.grant)];
  if (grant === null || granting === null) throw new Error(`${request.id} uses ${use.grant}, which is not stored`);

  const left = usesLeft({ grant, roles: deps.inForce().access.roles });
  await tx.outbox.put({
    key: `grant-use:${request.id}`,
    living: false,
    to: { channelId: granting.card.channelId, thread: { key: cardKey(granting) } },
    message: grantUseMessage(request, use, { title: publicTitle(request.plan), left }),
    request: request.id,
    lane: "story",
  });
  // Any other request does this when its card is posted and waits for votes.
  if (use.isEnough) await scheduleNotifications(tx, request, request.createdAt);
}

/** A use that is being written is stopped by its executor, which checks the grant before each write. */
export async function stopOpenUses(deps: Deps, tx: Tx, grant: Grant): Promise<void> {
  const now = deps.clock.now();
  const context = { now, eligibilities: new Map(), halted: false };
  const stop = (request: Request) => stopUse(request, `grant ${grant.id}, whose approvals it counted, has ended`, now);

  for (const { request: id } of grant.operate?.uses ?? []) {
    const before = await tx.requests.get(id);
    if (before === null || before.execution !== null || activeGrantUse(before) === null) continue;

    const next = runStep(stop, before, { kind: "tick" }, context);
    if (!isRefusal(next)) await storeStep(deps, tx, { before, next, now });
  }
}
