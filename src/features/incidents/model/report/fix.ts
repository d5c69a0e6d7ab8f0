// Finds the change that probably ended an incident's trouble.
// The bot knows the order of events but not their causes, so the report marks this as a guess.
import type { Incident } from "../../../../core/records/incident.ts";
import type { Recovery } from "../recovery.ts";
import type { CompletedChange, ReportedRequest } from "./facts.ts";

export type ReportedChange = ReportedRequest & { readonly change: CompletedChange };

/** A change from before the incident was reopened did not fix it. */
export function relevantChanges(
  requests: readonly ReportedRequest[],
  { openedAt }: Incident,
): readonly ReportedChange[] {
  return requests
    .filter((action): action is ReportedChange => action.change !== undefined && action.change.at >= openedAt)
    .toSorted((a, b) => a.change.at - b.change.at);
}

/**
 * Returns the last change before the problem ended, according to the plot or else to people. A change of the service
 * itself is preferred.
 */
export function findFix(
  requests: readonly ReportedRequest[],
  incident: Incident,
  recovery: Recovery,
): ReportedChange | undefined {
  if (recovery === "not-yet") return undefined;
  const until = recovery === "unseen" ? (incident.mitigatedAt ?? incident.endedAt) : recovery.at;
  const before = relevantChanges(requests, incident).filter(({ change }) => until !== null && change.at <= until);
  return before.findLast(({ change }) => change.isOfService) ?? before.at(-1);
}
