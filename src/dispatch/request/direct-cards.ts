// Sends a private request's card to its approvers by direct message, since they may be outside the incident.

import { voteButtons } from "../../changes/render/review.ts";
import { notice } from "../../core/messages/notice.ts";
import type { PersonRef } from "../../core/person.ts";
import type { Tx } from "../../core/ports/store.ts";
import { postTo } from "../../core/records/outbox.ts";
import type { Request } from "../../core/records/request.ts";
import { isRefusal } from "../../core/refusal.ts";
import type { Deps } from "../deps.ts";
import { schedulePagerCall } from "../pager/schedule.ts";
import { buildCard } from "./messages.ts";
import { haltFor } from "./on-hold.ts";

/** People with a veto get it too. While they can't be looked up, this sends nothing and returns false. Idempotent. */
export async function sendDirectCards(deps: Deps, request: Request, people: readonly PersonRef[]): Promise<boolean> {
  const vetoes = await Promise.all((request.requirement?.vetoGroups ?? []).map((group) => deps.people.members(group)));
  if (vetoes.some((found) => isRefusal(found))) return false;
  const userIds = [...people, ...vetoes.flatMap((found) => (isRefusal(found) ? [] : found))].map(
    ({ userId }) => userId,
  );
  await deps.store.transact(async (tx) => {
    const row = await tx.requests.get(request.id);
    if (row === null || userIds.every((userId) => row.directTo?.includes(userId))) return;
    const next = { ...row, revision: row.revision + 1, directTo: [...new Set([...(row.directTo ?? []), ...userIds])] };
    await storeWithCard(deps, tx, next);
  });
  return true;
}

/** `next` follows the revision that this transaction has read. */
export async function storeWithCard(deps: Deps, tx: Tx, next: Request): Promise<void> {
  if (!(await tx.requests.replace(next, next.revision - 1)))
    throw new Error(`request ${next.id} changed within its own transaction`);
  await tx.outbox.put(buildCard(deps, next, { halted: await haltFor(tx, next.requester) }));
  await schedulePagerCall(deps, tx, next);
}

/** A mention in a private channel notifies nobody outside it. */
export async function remindDirectly(tx: Tx, request: Request, people: readonly PersonRef[]): Promise<void> {
  for (const { userId } of people) {
    const hasCard = request.directTo?.includes(userId) === true;
    const next = hasCard ? "Its card is above." : "Please find somebody who can approve it.";
    const text = [`The private request ${request.id} still needs ${request.says}. ${next}`];
    const reminder = notice("warn", text, hasCard ? voteButtons(request) : []);
    await tx.outbox.put(postTo(userId, `remind:${request.id}:${request.revision}:${userId}`, reminder));
  }
}
