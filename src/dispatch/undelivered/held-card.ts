// Finds out whether a request's card is held, so that no reply sends people to a card that is not there.

import { withTimeout } from "../../core/async/timeout.ts";
import type { CardHold } from "../../core/ports/requests.ts";
import type { Request } from "../../core/records/request.ts";
import { isRefusal } from "../../core/refusal.ts";
import type { Deps } from "../deps.ts";
import { isDirect } from "./forward.ts";

/** A reply does not wait for a slow Slack. The requester hears of a hold in a direct message too. */
const lookupMs = 500;

export async function findCardHold({ people, clock }: Deps, { card, state }: Request): Promise<CardHold | null> {
  // A card that has moved is posted again.
  const waitsForCard = state === "planned" || (state === "pending" && card.ts === null);
  if (!waitsForCard || isDirect(card.channelId)) return null;
  const channel = await withTimeout(clock, lookupMs, people.channel(card.channelId), () => null);
  if (!isRefusal(channel)) return null;
  return channel.code === "shared-channel" ? "shared" : "unknown";
}
