// Finds the incident of a command's channel. If the store is down, reads use the last known one.

import { type Store, StoreUnavailable } from "../../core/ports/store.ts";
import type { Incident } from "../../core/records/incident.ts";
import { maxOngoingIncidents } from "../../core/records/incident.ts";
import type { Deps } from "../deps.ts";

export interface IncidentLookup {
  readonly found: Incident | null;
  /** The store did not answer. The incident may have become private since. */
  readonly isStale?: true;
}

const timeoutMs = 2_000;
const lastKnown = new WeakMap<Store, Map<string, Incident | null>>();

export async function incidentForCommand(
  { store, clock }: Pick<Deps, "store" | "clock">,
  channelId: string,
  isRead: boolean,
): Promise<IncidentLookup> {
  const known = lastKnown.get(store) ?? new Map<string, Incident | null>();
  lastKnown.set(store, known);
  const fresh = store.incidents.inChannel(channelId).then((found) => {
    if (known.size >= maxOngoingIncidents) known.clear();
    known.set(channelId, found);
    return { found };
  });
  if (!isRead) return fresh;
  const stale = (): IncidentLookup => ({ found: known.get(channelId) ?? null, isStale: true });
  const over = new AbortController();
  try {
    return await Promise.race([fresh, clock.wait(timeoutMs, over.signal).then(stale)]);
  } catch (error) {
    if (error instanceof StoreUnavailable) return stale();
    throw error;
  } finally {
    over.abort();
  }
}

/** These verbs answer about the requester, or repeat what the channel has seen. */
const personal: readonly string[] = [
  "help",
  "whoami",
  "can-i",
  "approvals",
  "grants",
  "followups",
  "delegations",
  "reviews",
  "incident timeline",
  "incident report",
  "incident report versions",
  "incidents",
];

export const isAnsweredToAll = (verb: string): boolean => !personal.includes(verb);
