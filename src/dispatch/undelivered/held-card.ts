// Finds out whether a request's card is held, so that no reply sends people to a card that is not there.

import { withTimeout } from "../../core/async/timeout.ts";
import type { Request } from "../../core/records/request.ts";
import { isRefusal } from "../../core/refusal.ts";
import type { Deps } from "../deps.ts";
import { isDirect } from "./forward.ts";

/** A reply does not wait for a slow Slack. The requester hears of a hold in a direct message too. */
const lookupMs = 500;

export async function isCardHeld({ people, clock }: Deps, { card, requirement }: Request): Promise<boolean> {
  if (requirement === null || card.ts !== null || isDirect(card.channelId)) return false;
  const channel = await withTimeout(clock, lookupMs, people.channel(card.channelId), () => null);
  return isRefusal(channel) && channel.code === "shared-channel";
}
