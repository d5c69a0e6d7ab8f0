// An incident's severity, state and service: all that the policy asks about it.

/** The severities, the worst first. */
export const severities = ["P0", "P1", "P2", "P3"] as const;
export type Severity = (typeof severities)[number];

export type IncidentState = "open" | "mitigated" | "resolved" | "merged";
export const ongoingStates: readonly IncidentState[] = ["open", "mitigated"];

/** A service is stored by names only, since the cluster may be down and the workload may be created again. */
export interface Service {
  readonly cluster: string;
  readonly namespace: string | null;
  readonly name: string | null;
}

export const isOngoing = ({ state }: { readonly state: IncidentState }): boolean => ongoingStates.includes(state);

/** Formats the service as a target is typed. */
export function serviceText({ cluster, namespace, name }: Service): string {
  return `${cluster}:${namespace === null ? "" : `${namespace}/`}${name ?? ""}`;
}

/** How many incidents can be open at once. Each duplicate check reads all of them. */
export const maxOngoingIncidents = 200;
