// Finds whether a request belongs to a private incident, and where its cards go then.

import type { IncidentReads } from "../../core/ports/incidents.ts";
import type { Incident } from "../../core/records/incident.ts";
import { channelOf } from "../../core/records/incident.ts";
import type { Request } from "../../core/records/request.ts";

/** A request of no incident costs no read. */
export async function privateIncidentOf(
  from: { readonly incidents: IncidentReads },
  request: { readonly incident?: string | undefined },
): Promise<Incident | null> {
  const incident = request.incident === undefined ? null : await from.incidents.get(request.incident);
  return incident?.isPrivate === true ? incident : null;
}

/** While the incident has no channel, the requester gets the card. */
export function inChannelOf(incident: Incident, request: Request): Request {
  const card = { channelId: channelOf(incident) ?? request.requester.userId, ts: null };
  return { ...request, card, askedIn: request.askedIn.channelId === card.channelId ? request.askedIn : card };
}

/** An approver's copy stays the same message when the card moves. */
export const directKey = (cardKey: string, userId: string): string =>
  `direct:${cardKey.replace(/:moved-\d+$/, "")}:${userId}`;

export const isParty = ({ requester, beneficiary }: Request, userId: string): boolean =>
  requester.userId === userId || beneficiary?.userId === userId;
