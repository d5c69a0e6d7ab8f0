// Decides how time, incidents and mutes change a notice without a new observation.
import { channelOf, type Incident } from "../../../core/records/incident.ts";
import { isOngoing } from "../../../core/records/incident-status.ts";
import type { Notice, WatchTopic } from "../../../core/records/watch.ts";
import { dayMs, hourMs } from "../../../core/time/duration.ts";
import { lastingMs } from "../topic.ts";
import { isMuted, type NoticeDraft } from "./next.ts";
import { digestOpenMs, limitWindowMs, relatedIncidents } from "./place.ts";

/** Notices are kept longer than the bot remembers changes, so that no change is posted twice. */
const retentionMs = 2 * dayMs;
/**
 * An edit notifies nobody, so a problem that has returned and persists is posted again. Repeating episodes are already
 * counted in the message, so they wait until it is old.
 */
const repostAfter = { forMs: lastingMs, intermittentAgeMs: hourMs };
/**
 * These topics make a new notice for each event, and need only an object's latest notice to know what they have posted.
 * Without the older notices, a failed release that is deployed again is called a rollback.
 */
const eventTopics: readonly WatchTopic[] = ["releases", "outside-changes"];
/** The limit for all channels together. A notice takes about 3 kB. */
const maxSuperseded = 2_000;
/** For this long after its end, a notice may count toward its channel's message limit. */
const countsTowardLimitMs = limitWindowMs;

/** Returns the notices that ended two days ago, and the oldest superseded ones if there are too many. */
export function noticesToRemove(notices: readonly Notice[], now: number): readonly Notice[] {
  const expired = notices.filter((notice) => isExpired(notice, now));
  const superseded = supersededAmong(notices).filter((notice) => endTime(notice) < now - countsTowardLimitMs);
  return superseded.length > maxSuperseded
    ? [...new Set([...expired, ...superseded.sort(latestFirst).slice(maxSuperseded)])]
    : expired;
}

const isExpired = (notice: Notice, now: number): boolean =>
  notice.endedAt !== null && now - notice.endedAt > retentionMs && !isMuted(notice, now);

/** Returns the ended events that were followed by another with the same subject and objects. */
function supersededAmong(notices: readonly Notice[]): readonly Notice[] {
  const ended = notices.filter(({ topic, state }) => state !== "open" && eventTopics.includes(topic));
  // A digest is rebuilt from its notices whenever an open one changes, so removing the others would drop their rows.
  const inUse = new Set(notices.filter(({ state }) => state === "open").map(({ place }) => place.key));
  return [...Map.groupBy(ended, seriesKey).values()]
    .flatMap((series) => series.sort(latestFirst).slice(1))
    .filter(({ place }) => !inUse.has(place.key));
}

/** The key of an event starts with its subject's kind and name. The subject of a release may be its objects' owner. */
const seriesKey = ({ task, state, key, about }: Notice): string =>
  [task, state, ...key.split(" ", 2), ...about.map(({ kind, namespace, name }) => `${kind} ${namespace}/${name}`)].join(
    " ",
  );

const endTime = ({ endedAt }: Notice): number => endedAt ?? 0;
const latestFirst = (a: Notice, b: Notice): number => endTime(b) - endTime(a) || b.since - a.since;

/** Returns null if nothing changes, and the notice itself if only its place must be chosen again. */
export function maintainedNotice(notice: Notice, incidents: readonly Incident[], now: number): NoticeDraft | null {
  if (notice.state !== "open") return null;
  const { place, incident: linked, ...rest } = notice;
  if (place.kind === "incident") {
    const currentIncident = incidents.find(({ id }) => id === place.incident);
    const isStillInIncident =
      currentIncident !== undefined && isOngoing(currentIncident) && channelOf(currentIncident) === place.channelId;
    return isStillInIncident && !place.isHeld ? null : notice;
  }
  if (notice.muted !== null) return isMuted(notice, now) ? null : { ...notice, muted: null };
  const related = relatedIncidents(notice, incidents);
  const isOld = notice.isIntermittent !== true || now - place.at >= repostAfter.intermittentAgeMs;
  const hasLasted = notice.times > 1 && place.at < notice.since && now - notice.since >= repostAfter.forMs && isOld;
  const needsOwnMessage = notice.isUnannounced === true && now - place.at >= digestOpenMs;
  // If there is an incident, people already know. A message that moved there would also point to a private incident.
  if ((hasLasted || needsOwnMessage) && related.length === 0) return { ...rest, place: null };
  const incident = related.find(({ isPrivate }) => !isPrivate);
  const channelId = incident === undefined ? null : channelOf(incident);
  if ((linked?.channelId ?? null) === channelId) return null;
  return { ...rest, place, ...(incident && channelId !== null && { incident: { id: incident.id, channelId } }) };
}
