// Keeps a request from starting when the incidents that its decision relied on have changed or ended.

import { asksAboutIncidents } from "../../approvals/policy/match-incident.ts";
import type { IncidentReads } from "../../core/ports/incidents.ts";
import type { Incident } from "../../core/records/incident.ts";
import { isOngoing, maxOngoingIncidents, ongoingStates } from "../../core/records/incident-status.ts";
import type { Request } from "../../core/records/request.ts";
import type { Refusal } from "../../core/refusal.ts";
import { refuse } from "../../core/refusal.ts";
import type { Deps } from "../deps.ts";

export function ongoingIncidents({ incidents }: { readonly incidents: IncidentReads }): Promise<readonly Incident[]> {
  // Reopened incidents can exceed the limit for new ones.
  return incidents.list({ states: ongoingStates, limit: 5 * maxOngoingIncidents });
}

type IncidentReader = { readonly incidents: IncidentReads };

/** The incident itself, or the one that it was merged into. */
export async function followMerges(store: IncidentReader, id: string): Promise<Incident | null> {
  const incident = await store.incidents.get(id);
  return incident === null || incident.mergedInto === null ? incident : followMerges(store, incident.mergedInto);
}

export function powersKey({ id, state, severity, severityBy, service }: Incident): string {
  return JSON.stringify([id, state, severity, severityBy, service]);
}

/**
 * Call this before deciding, and call the returned function in the claim's transaction. Nothing then starts if
 * incidents changed in between.
 */
export async function incidentGuard(
  deps: Pick<Deps, "policy" | "store">,
  { endsWith }: Pick<Request, "endsWith">,
): Promise<(tx: IncidentReader) => Promise<Refusal | null>> {
  const readKey = async (store: IncidentReader) =>
    asksAboutIncidents(deps.policy()) ? (await ongoingIncidents(store)).map(powersKey).join() : "";
  const before = await readKey(deps.store);
  return async (tx) => {
    const incident = endsWith === undefined ? null : await followMerges(tx, endsWith);
    if (incident !== null && !isOngoing(incident))
      return refuse(
        "grant-over",
        `It ends with ${incident.id}, which is resolved.`,
        "If you still need it, request it again.",
      );
    if ((await readKey(tx)) === before) return null;
    return refuse(
      "busy",
      "An incident changed just now.",
      "Your request is being checked again. You don't need to do anything.",
    );
  };
}
