// Builds the incident facts for a simulation, from a policy test case or a command-line flag.

import type { Question } from "../../core/policy/policy.ts";
import type { SimulatedIncident } from "../../core/policy/policy-case.ts";
import type { IncidentFacts, SeveritySetter } from "../../core/records/incident-powers.ts";
import { noIncidents } from "../../core/records/incident-powers.ts";
import type { Severity } from "../../core/records/incident-status.ts";
import type { KnownPeople } from "./simulated-person.ts";
import { simulatedRequester } from "./simulated-person.ts";

export interface SimulationContext extends Pick<Question, "verb" | "who" | "beneficiary" | "places"> {
  readonly people: KnownPeople;
  readonly trusted: Readonly<Record<string, Severity>>;
}

export function simulatedIncidents(
  simulated: SimulatedIncident | undefined,
  context: SimulationContext,
): IncidentFacts {
  if (simulated === undefined) return noIncidents;
  const { severity, on = context.places[0], drill: isDrill = false } = simulated;
  const scope = on === undefined ? null : { cluster: on.cluster, namespace: on.namespace };
  const incident = { id: "inc-1", severity, scope, isPrivate: false };
  const open = isDrill ? [] : [incident];
  if (simulated.elsewhere === true) return { open };
  return {
    open,
    here: { ...incident, state: "open", isDrill, verb: context.verb, setBy: simulatedSetter(simulated, context) },
  };
}

function simulatedSetter(
  { severity, setBy, alert }: SimulatedIncident,
  { people, trusted, who, beneficiary }: SimulationContext,
): SeveritySetter {
  if (setBy === undefined)
    return alert === undefined
      ? { kind: "proposed" }
      : { kind: "alert", name: alert, isTrusted: trusted[alert] === severity };
  const { userId: name = "somebody else", subject } = setBy;
  const isInvolved = [who, beneficiary].some(
    (person) => person?.userId === name || (subject !== undefined && person?.subject === subject),
  );
  return isInvolved ? { kind: "involved", name } : { kind: "person", name, who: simulatedRequester(people, setBy) };
}
