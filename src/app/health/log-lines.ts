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
  { known, news }: HealthUpdate,
): readonly HealthLogLine[] {
  const turned = [...known].flatMap(([key, now]) => {
    if (componentCatalog[now.kind].blinks) return [];
    const was = before.get(key);
    if (now.stops === (was?.stops ?? false)) return [];
    return [now.stops ? begins(now, now) : ends(now, was?.since ?? now.since)];
  });
  const lasting = news.filter(({ part }) => componentCatalog[part.kind].blinks || !componentCatalog[part.kind].stops);
  return [...turned, ...lasting.map(lineOf)];
}

function lineOf(one: HealthEvent): HealthLogLine {
  return one.kind === "away" ? begins(one.part, one) : ends(one.part, one.since);
}

type Part = Pick<HealthEvent["part"], "kind" | "name">;

function begins(part: Part, { says, since }: { readonly says: string | null; readonly since: number }): HealthLogLine {
  const { stops, alert } = componentCatalog[part.kind];
  const fields = { ...named(part), why: says, since: new Date(since).toISOString(), runbook: alert };
  // A halt is a decision of people, not a fault.
  if (part.kind === "halt-agents") return { level: "info", message: "agents are refused", fields };
  const level = part.kind === "halt" ? "info" : "error";
  return { level, message: stops ? "all changes are refused" : "component is down", fields };
}

function ends(part: Part, since: number): HealthLogLine {
  const back = part.kind === "halt-agents" ? "agents are allowed again" : "component is back";
  const message = componentCatalog[part.kind].stops ? "changes are allowed again" : back;
  return { level: "info", message, fields: { ...named(part), since: new Date(since).toISOString() } };
}

const named = ({ kind, name }: Part) => ({ part: kind, ...(name === "" ? {} : { name }) });
