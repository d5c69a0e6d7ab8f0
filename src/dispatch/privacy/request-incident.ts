// Finds whether a request belongs to a private incident, and who is a party to it.

import type { IncidentReads } from "../../core/ports/incidents.ts";
import type { Incident } from "../../core/records/incident.ts";
import type { Request } from "../../core/records/request.ts";

/** Reads nothing from the store if the request belongs to no incident. */
export async function findPrivateIncident(
  from: { readonly incidents: IncidentReads },
  request: { readonly incident?: string | undefined },
): Promise<Incident | null> {
  const incident = request.incident === undefined ? null : await from.incidents.get(request.incident);
  return incident?.isPrivate === true ? incident : null;
}

export const isParty = ({ requester, beneficiary }: Request, userId: string): boolean =>
  requester.userId === userId || beneficiary?.userId === userId;
