// Says where the cards of a private incident's request go.

import type { Incident } from "../../core/records/incident.ts";
import { channelOf } from "../../core/records/incident.ts";
import type { Request } from "../../core/records/request.ts";

/** While the incident has no channel, the requester gets the card. */
export function inIncidentChannel(incident: Incident, request: Request): Request {
  const card = { channelId: channelOf(incident) ?? request.requester.userId, ts: null };
  return { ...request, card, askedIn: request.askedIn.channelId === card.channelId ? request.askedIn : card };
}

/** An approver's copy stays the same message when the card moves. */
export const directKey = (cardKey: string, userId: string): string =>
  `direct:${cardKey.replace(/:moved-\d+$/, "")}:${userId}`;
