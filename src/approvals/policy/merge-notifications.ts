// Merges the notification settings of two rules: the earlier reminder, the louder ping, all escalation groups.

import { pings } from "../../core/policy/pings.ts";
import type { Requirement } from "../../core/policy/policy.ts";

type NotificationSettings = Pick<Requirement, "ping" | "rings" | "escalateTo">;

/** Leaves a setting out if neither rule has it. */
export function mergeNotifications(a: Requirement, b: Requirement): NotificationSettings {
  return { ...mergePing(a, b), ...mergeReminderTimes(a, b), ...mergeEscalation(a, b) };
}

function mergePing(a: Requirement, b: Requirement): Pick<Requirement, "ping"> {
  const explicit = [a, b].flatMap(({ ping }) => ping ?? []);
  const loudest = pings.findLast((ping) => explicit.includes(ping));
  return loudest === undefined ? {} : { ping: loudest };
}

function mergeReminderTimes(a: Requirement, b: Requirement): Pick<Requirement, "rings"> {
  const [first, other] = [a.rings ?? b.rings, b.rings ?? a.rings];
  if (first === undefined || other === undefined) return {};
  return { rings: [Math.min(first[0], other[0]), Math.min(first[1], other[1])] };
}

function mergeEscalation(a: Requirement, b: Requirement): Pick<Requirement, "escalateTo"> {
  if (a.escalateTo === undefined && b.escalateTo === undefined) return {};
  return { escalateTo: [...new Set([...(a.escalateTo ?? []), ...(b.escalateTo ?? [])])] };
}
