// Turns health check results into component states and events for the log: one when an outage begins, one when it ends.
import { type ComponentHealth, componentName } from "../../core/ports/health.ts";

/** The result of one health check of one component. */
export type CheckResult = Omit<ComponentHealth, "since">;

export interface ComponentState extends ComponentHealth {
  /** The start of the outage that this process has logged; null if no recovery event is due. */
  readonly notifiedDownSince: number | null;
  /** How many checks in a row found this state. */
  readonly checkCount: number;
}

export type HealthEvent =
  | { readonly kind: "away"; readonly part: ComponentHealth; readonly problem: string; readonly since: number }
  | { readonly kind: "back"; readonly part: ComponentHealth; readonly since: number; readonly until: number };

export interface HealthUpdate {
  readonly known: ReadonlyMap<string, ComponentState>;
  readonly events: readonly HealthEvent[];
}

/** Shorter outages are not reported, such as a watch that reopens or a socket that Slack replaces. */
export const notifyAfterMs = 30_000;
/** Time alone is not enough: after a clock change or a suspend, a fresh state can look old. */
export const notifyAfterChecks = 4;

/**
 * Pure. A component that goes down, recovers and goes down again within `notifyAfterMs` counts as one outage.
 * A component that was not checked this time keeps its state.
 */
export function updateHealth(
  before: ReadonlyMap<string, ComponentState>,
  results: readonly CheckResult[],
  now: number,
): HealthUpdate {
  const known = new Map(before);
  const events: HealthEvent[] = [];
  for (const result of results) {
    const key = componentName(result);
    const next = nextState(before.get(key), result, now);
    const event = toHealthEvent(next, now);
    known.set(key, event === null ? next : { ...next, notifiedDownSince: event.kind === "away" ? event.since : null });
    if (event !== null) events.push(event);
  }
  return { known, events };
}

function nextState(before: ComponentState | undefined, result: CheckResult, now: number): ComponentState {
  const isSame = before !== undefined && (before.problem === null) === (result.problem === null);
  // If the clock was put back, the start of the state must not lie in the future.
  const since = isSame ? Math.min(before.since, now) : now;
  const checkCount = isSame ? before.checkCount + 1 : 1;
  return { ...result, since, checkCount, notifiedDownSince: before?.notifiedDownSince ?? null };
}

/** Whether the component has been in its state for long enough to report it. */
export function hasLasted({ since, checkCount }: ComponentState, now: number): boolean {
  return now - since >= notifyAfterMs && checkCount >= notifyAfterChecks;
}

function toHealthEvent(part: ComponentState, now: number): HealthEvent | null {
  if (!hasLasted(part, now)) return null;
  const { problem, since, notifiedDownSince } = part;
  if (problem !== null) return notifiedDownSince === null ? { kind: "away", part, problem, since } : null;
  return notifiedDownSince === null ? null : { kind: "back", part, since: notifiedDownSince, until: since };
}
