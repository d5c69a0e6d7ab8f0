// Says when approvals are next accepted.
import type { ApproverHours } from "../../core/policy/policy.ts";
import { isOpenAt, nextOpening } from "./hours.ts";

/** "Mon 23 Nov 08:00 Europe/Berlin", in the zone of the hours that are waited for. */
export function formatNextOpening(hours: readonly ApproverHours[], now: number): string {
  const at = nextOpening(hours, now);
  if (at === null) return "never: the hours of the rules that count have no time in common";
  const zone = hours.find((windows) => !isOpenAt([windows], now))?.[0]?.zone ?? "UTC";
  const clock = new Intl.DateTimeFormat("en-GB", {
    timeZone: zone,
    weekday: "short",
    day: "numeric",
    month: "short",
    hour: "2-digit",
    minute: "2-digit",
    hourCycle: "h23",
  });
  const parts = new Map(clock.formatToParts(at).map((part) => [part.type, part.value]));
  const part = (type: Intl.DateTimeFormatPartTypes) => parts.get(type) ?? "";
  return `${part("weekday")} ${part("day")} ${part("month")} ${part("hour")}:${part("minute")} ${zone}`;
}
