// Builds the log lines for a component that goes down or recovers, and for changes being blocked or allowed again.
import { componentCatalog } from "../../core/components.ts";
import type { LogFields } from "../../core/ports/log.ts";
import type { ComponentState, HealthEvent, HealthUpdate } from "./transitions.ts";

export interface HealthLogLine {
  readonly level: "info" | "error";
  readonly message: string;
  readonly fields: LogFields;
}

/** Logs at once, except for components that may be down briefly: those are logged only once the outage has lasted. */
export function healthLogLines(
  before: ReadonlyMap<string, ComponentState>,
  { known, events }: HealthUpdate,
): readonly HealthLogLine[] {
  const changed = [...known].flatMap(([key, state]) => {
    if (componentCatalog[state.kind].toleratesShortOutage) return [];
    const previous = before.get(key);
    if (state.stops === (previous?.stops ?? false)) return [];
    return [state.stops ? outageLine(state, state) : recoveryLine(state, previous?.since ?? state.since)];
  });
  const delayedEvents = events.filter(
    ({ part }) => componentCatalog[part.kind].toleratesShortOutage || !componentCatalog[part.kind].blocksChanges,
  );
  return [...changed, ...delayedEvents.map(toLogLine)];
}

function toLogLine(event: HealthEvent): HealthLogLine {
  return event.kind === "away" ? outageLine(event.part, event) : recoveryLine(event.part, event.since);
}

type Component = Pick<HealthEvent["part"], "kind" | "name">;

function outageLine(
  part: Component,
  { problem, since }: { readonly problem: string | null; readonly since: number },
): HealthLogLine {
  const { blocksChanges, alert } = componentCatalog[part.kind];
  const fields = { ...componentFields(part), why: problem, since: new Date(since).toISOString(), runbook: alert };
  // A halt is a decision of people, not a fault.
  if (part.kind === "halt-agents") return { level: "info", message: "agents are refused", fields };
  const level = part.kind === "halt" ? "info" : "error";
  return { level, message: blocksChanges ? "all changes are refused" : "component is down", fields };
}

function recoveryLine(part: Component, since: number): HealthLogLine {
  const recoveryMessage = part.kind === "halt-agents" ? "agents are allowed again" : "component is back";
  const message = componentCatalog[part.kind].blocksChanges ? "changes are allowed again" : recoveryMessage;
  return { level: "info", message, fields: { ...componentFields(part), since: new Date(since).toISOString() } };
}

const componentFields = ({ kind, name }: Component) => ({ part: kind, ...(name === "" ? {} : { name }) });
