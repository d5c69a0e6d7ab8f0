// Turns health check results into component states and notifications: one when an outage begins, one when it ends.
import { type PartHealth, partName } from "../../core/ports/health.ts";

/** The result of one health check of one component. */
export type Look = Omit<PartHealth, "since">;

export interface Known extends PartHealth {
  /** The start of the outage that admins were notified of; null if no recovery notification is due. */
  readonly toldAwaySince: number | null;
  /** How many checks in a row found this state. */
  readonly looks: number;
}

export type News =
  | { readonly kind: "away"; readonly part: PartHealth; readonly says: string; readonly since: number }
  | { readonly kind: "back"; readonly part: PartHealth; readonly since: number; readonly until: number };

export interface Stepped {
  readonly known: ReadonlyMap<string, Known>;
  readonly news: readonly News[];
}

/** Shorter outages are not reported, such as a watch that reopens or a socket that Slack replaces. */
export const tellAfterMs = 30_000;
/** Time alone is not enough: after a clock change or a suspend, a fresh state can look old. */
export const tellAfterLooks = 4;

/**
 * Pure. A component that goes down, recovers and goes down again within `notifyAfterMs` counts as one outage.
 * A component that was not checked this time keeps its state.
 */
export function step(before: ReadonlyMap<string, Known>, looks: readonly Look[], now: number): Stepped {
  const known = new Map(before);
  const news: News[] = [];
  for (const look of looks) {
    const key = partName(look);
    const next = lookedAt(before.get(key), look, now);
    const told = newsOf(next, now);
    known.set(key, told === null ? next : { ...next, toldAwaySince: told.kind === "away" ? told.since : null });
    if (told !== null) news.push(told);
  }
  return { known, news };
}

function lookedAt(before: Known | undefined, look: Look, now: number): Known {
  const isSame = before !== undefined && (before.says === null) === (look.says === null);
  // If the clock was put back, the start of the state must not lie in the future.
  const since = isSame ? Math.min(before.since, now) : now;
  const looks = isSame ? before.looks + 1 : 1;
  return { ...look, since, looks, toldAwaySince: before?.toldAwaySince ?? null };
}

function newsOf(part: Known, now: number): News | null {
  if (now - part.since < tellAfterMs || part.looks < tellAfterLooks) return null;
  const { says, since, toldAwaySince } = part;
  if (says !== null) return toldAwaySince === null ? { kind: "away", part, says, since } : null;
  return toldAwaySince === null ? null : { kind: "back", part, since: toldAwaySince, until: since };
}
