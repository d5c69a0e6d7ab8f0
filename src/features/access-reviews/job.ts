// The job that advances an access review: it collects the items, reminds reviewers and applies the deadline.

import type { Tx } from "../../core/ports/store.ts";
import type { Job } from "../../core/ports/stored-jobs.ts";
import {
  type Campaign,
  type CampaignItem,
  campaignItemsMost,
  needsAnswer,
  withoutAnswer,
} from "../../core/records/campaign.ts";
import { postTo } from "../../core/records/outbox.ts";
import { isRefusal } from "../../core/refusal.ts";
import { append } from "../../dispatch/append.ts";
import { requesterOf } from "../../dispatch/decide/requester.ts";
import type { Deps } from "../../dispatch/deps.ts";
import type { Handling } from "../../dispatch/handling.ts";
import { plainEvent } from "../../dispatch/record.ts";
import { whyOwnAccess } from "../access/model/may-review.ts";
import { gatherAccess } from "./model/gather.ts";
import { campaignMessage, campaignSummary } from "./render.ts";
import { followRevocation } from "./revoke.ts";
import { campaignOf, decideItem, endCampaign, storeCampaign, storedCampaign } from "./stored.ts";

/** How long after the deadline it waits for revocations. */
const graceMs = 86_400_000;
const retryMs = 60_000;

export async function advanceCampaign(handling: Handling, job: Job): Promise<undefined | { readonly againAt: number }> {
  const { deps } = handling;
  const [, id = "", answeredAt] = job.id.split(":");
  const campaign = await storedCampaign(deps.store);
  if (campaign?.id !== campaignOf(id) || campaign.state === "over") return undefined;
  const now = deps.clock.now();
  if (deps.sealedBecause() !== null) return { againAt: now + retryMs };
  if (answeredAt !== undefined) return followRevocation(handling, campaign, { id, at: Number(answeredAt) });
  if (campaign.state === "gathering") {
    await gather(handling, campaign);
    return { againAt: now };
  }
  if (now < campaign.until) return { againAt: await remind(deps, campaign, now) };
  if (campaign.state === "open") await step(deps, campaign, (tx, current) => close(deps, tx, current));
  else if (now >= (campaign.closedAt ?? 0) + graceMs)
    await step(deps, campaign, (tx, current) => endCampaign(deps, tx, current, null));
  return { againAt: (campaign.closedAt ?? now) + graceMs };
}

/** Does nothing if the review has moved on since it was read. */
async function step(deps: Deps, seen: Campaign, work: (tx: Tx, current: Campaign) => Promise<void>): Promise<void> {
  await deps.store.transact(async (tx) => {
    const current = await storedCampaign(tx);
    if (current?.id === seen.id && current.state === seen.state && current.remindedAt === seen.remindedAt)
      await work(tx, current);
  });
  deps.nudge();
}

/** This completes the approved request, so it reads with the requester's rights. */
async function gather({ deps, portsFor }: Handling, campaign: Campaign): Promise<void> {
  const person = await requesterOf(deps, { requester: campaign.by });
  const read = isRefusal(person)
    ? { found: [], gaps: [person.message] }
    : await gatherAccess({ person, ports: portsFor(person, { kind: "read", name: "access review" }) }, campaign);
  const { id, reviewers, until, unanswered } = campaign;
  const items = read.found
    .slice(0, campaignItemsMost)
    .map((one, index): CampaignItem => ({ ...one, id: `${id}-${index + 1}`, state: "unanswered" }));
  const gaps = [
    ...read.gaps,
    ...(items.length < read.found.length ? [`Only ${items.length} of ${read.found.length} items are reviewed.`] : []),
  ];
  const open: Campaign = { ...campaign, state: "open", items, gaps };
  const details = {
    campaign: id,
    reviewers,
    until,
    unanswered,
    gaps,
    says: `${campaignSummary(open)} ${withoutAnswer(open)}`,
  };
  await step(deps, campaign, async (tx) => {
    const event = plainEvent("campaign.started", {
      actor: isRefusal(person) ? null : person,
      outcome: gaps.length > 0 ? "failed" : "ok",
      details,
    });
    await append(tx, event, deps.channels.audit);
    await storeCampaign(deps, tx, open);
  });
}

/** Reminds at the start, at half time and shortly before the end. Returns when to run again. */
async function remind(deps: Deps, campaign: Campaign, now: number): Promise<number> {
  const { id, from, until, remindedAt } = campaign;
  const times = [0, 0.5, 0.9].map((part) => Math.round(from + part * (until - from)));
  const next = times.find((at) => at > now) ?? until;
  if (!times.some((at) => remindedAt < at && at <= now)) return next;
  const members = await deps.people.members(campaign.reviewers);
  if (isRefusal(members)) return now + retryMs;
  const people = await Promise.all(members.map(({ userId }) => deps.people.person(userId)));
  await step(deps, campaign, async (tx, current) => {
    for (const person of people) {
      if (isRefusal(person)) continue;
      const { length } = current.items.filter(
        (one) => needsAnswer(one) && whyOwnAccess(one, person, deps.clusterNamesOf)?.code !== "own-request",
      );
      const says = `${remindedAt === 0 ? "Access" : "Reminder of access"} review ${id}: ${length} for you to answer.`;
      const { userId } = person.account;
      if (length > 0)
        await tx.outbox.put(postTo(userId, `campaign:${id}:${userId}:${now}`, campaignMessage(current, says)));
    }
    await storeCampaign(deps, tx, { ...current, remindedAt: now });
  });
  return next;
}

async function close(deps: Deps, tx: Tx, campaign: Campaign): Promise<void> {
  // If the bot was down throughout, nobody was asked, and silence means nothing.
  const revokes = campaign.unanswered === "revoke" && campaign.remindedAt > 0;
  const silence = { choice: "revoke", by: null, reason: "nobody answered in time", isPressed: false } as const;
  const items: CampaignItem[] = [];
  for (const item of campaign.items)
    items.push(revokes && item.state === "unanswered" ? await decideItem(deps, tx, item, silence) : item);
  await storeCampaign(deps, tx, { ...campaign, items, state: "closing", closedAt: deps.clock.now() });
}
