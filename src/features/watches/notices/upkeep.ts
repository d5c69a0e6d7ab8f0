// Decides what time, incidents and mutes make of a notice, without a new observation.
import { channelOf, type Incident, isOngoing } from "../../../core/records/incident.ts";
import type { Notice } from "../../../core/records/watch.ts";
import { dayMs, hourMs, minuteMs } from "../../../core/time/duration.ts";
import { type Draft, isMuted } from "./next.ts";
import { incidentsAbout } from "./place.ts";

/** Longer than the bot remembers changes, so that none of them is posted again. */
const keptMs = 2 * dayMs;
/** An edit notifies nobody. So what has come back and lasts is posted again, once, if its message is old. */
const lasting = { forMs: 15 * minuteMs, messageAgeMs: hourMs };

export const isExpired = (notice: Notice, now: number): boolean =>
  notice.endedAt !== null && now - notice.endedAt > keptMs && !isMuted(notice, now);

/** Returns null if nothing changes, and the notice itself if only its place must be chosen again. */
export function keptNotice(notice: Notice, incidents: readonly Incident[], now: number): Draft | null {
  if (notice.state !== "open") return null;
  const { place, incident: linked, ...rest } = notice;
  if (place.kind === "incident") {
    const own = incidents.find(({ id }) => id === place.incident);
    const isThere = own !== undefined && isOngoing(own) && channelOf(own) === place.channelId;
    return isThere && !place.isHeld ? null : notice;
  }
  if (notice.muted !== null) return isMuted(notice, now) ? null : { ...notice, muted: null };
  const about = incidentsAbout(notice, incidents);
  const hasLasted = now - notice.since >= lasting.forMs && notice.since - place.at >= lasting.messageAgeMs;
  // With an incident people know of it, and a message that moved there would point to a private one.
  if (notice.times > 1 && hasLasted && !notice.isReposted && about.length === 0)
    return { ...rest, place: null, isReposted: true };
  const incident = about.find(({ isPrivate }) => !isPrivate);
  const channelId = incident === undefined ? null : channelOf(incident);
  if ((linked?.channelId ?? null) === channelId) return null;
  return { ...rest, place, ...(incident && channelId !== null && { incident: { id: incident.id, channelId } }) };
}
