// Chooses where a notice is shown: in its incident, in its channel, or in the channel's digest.
import { channelOf, type Incident } from "../../../core/records/incident.ts";
import { isOngoing } from "../../../core/records/incident-status.ts";
import type { Notice, NoticePlace, WatchTopic } from "../../../core/records/watch.ts";
import { minuteMs } from "../../../core/time/duration.ts";
import type { Audience } from "./audience.ts";
import { type NoticeDraft, noticeId } from "./next.ts";

export const limitWindowMs = 10 * minuteMs;

/** A digest collects problems for this long. An edit notifies nobody, so those that are still open are then posted again. */
export const digestOpenMs = 2 * minuteMs;

/** These topics may use only two thirds of a channel's limit, so that many releases do not push a problem into a digest. */
const routineTopics: readonly WatchTopic[] = ["releases", "outside-changes"];

export interface PlacementContext {
  readonly incidents: readonly Incident[];
  readonly audience: Audience;
  /** The channel's notices. */
  readonly others: readonly Notice[];
  /** How many messages the channel gets within `limitWindowMs`. */
  readonly limit: number;
  readonly now: number;
}

/** Returns the incidents that the notice may move to or stay in, best first. */
export function candidateIncidents(
  draft: NoticeDraft,
  before: Notice | null,
  incidents: readonly Incident[],
): readonly Incident[] {
  const { place, state } = draft;
  if (state === "unwatched") return [];
  const related = relatedIncidents(draft, incidents);
  if (place === null) return related;
  // A message links to a public incident about the same thing. A private incident can't be linked, so a returning
  // notice moves into it.
  const privateIncidents =
    state === "open" && before?.state === "over" ? related.filter(({ isPrivate }) => isPrivate) : [];
  if (place.kind !== "incident") return privateIncidents;
  const currentIncidents = incidents.filter(({ id }) => id === place.incident);
  return state === "over"
    ? currentIncidents
    : [...new Set([...privateIncidents, ...currentIncidents.filter(isOngoing), ...related])];
}

/** Returns the notice with the place that was chosen for it. */
export function placeNotice(
  draft: NoticeDraft,
  before: Notice | null,
  placing: PlacementContext & { readonly posted: ReadonlySet<string> },
): Notice {
  const { isNews: _, isUnannounced, ...notice } = draft;
  const place = choosePlace(draft, before, placing);
  const isMoved = draft.place === null || draft.isNews === true || draft.place.key !== place.key;
  const isEdit = place.kind === "digest" && placing.posted.has(place.key);
  return { ...notice, place, ...((isMoved ? isEdit && isProblem(draft) : isUnannounced) && { isUnannounced: true }) };
}

/** A release is routine until it fails. */
const isProblem = ({ state, topic, notified }: NoticeDraft): boolean =>
  state === "open" && (!routineTopics.includes(topic) || (notified?.causes.length ?? 0) > 0);

export function choosePlace(draft: NoticeDraft, before: Notice | null, context: PlacementContext): NoticePlace {
  const { place, state } = draft;
  if (place !== null && state === "unwatched") return place;
  const current = place?.kind === "incident" ? place : null;
  for (const incident of candidateIncidents(draft, before, context.incidents)) {
    const access = context.audience.accessFor(incident, draft);
    if (access === "allowed") return incidentPlace(draft, incident);
    // If access is unknown, the notice stays in its incident.
    const stays = access === "unknown" && incident.id === current?.incident;
    if (stays || (incident.isPrivate && access !== "denied"))
      return { ...incidentPlace(draft, incident), isHeld: true };
  }
  if (current !== null && state === "over") return { ...current, isHeld: true };
  return place === null || current !== null || draft.isNews === true ? channelOrDigestPlace(draft, context) : place;
}

/** All channels that watch the object share this message, and share the next one too if they see the same change. */
function incidentPlace(draft: NoticeDraft, incident: Incident): Extract<NoticePlace, { kind: "incident" }> {
  const { cluster, topic, key, place, notified, isNews } = draft;
  const channelId = channelOf(incident) ?? "";
  const basePlace = { kind: "incident", incident: incident.id, channelId } as const;
  const isAlreadyInIncident =
    place?.kind === "incident" && place.incident === incident.id && place.channelId === channelId;
  if (isAlreadyInIncident && isNews !== true) return { ...basePlace, key: place.key };
  const suffix = isAlreadyInIncident
    ? ` ${JSON.stringify([notified?.causes.at(-1), notified?.level, notified?.count])}`
    : "";
  return { ...basePlace, key: `watch:${channelId}:${noticeId(`${incident.id} ${cluster} ${topic}`, key + suffix)}` };
}

function channelOrDigestPlace(draft: NoticeDraft, { others, limit, now }: PlacementContext): NoticePlace {
  const recent = others
    .map(({ place }) => place)
    .filter((place) => place.kind !== "incident")
    .filter((place) => place.at > now - limitWindowMs);
  const allowedMessages = routineTopics.includes(draft.topic) && !isProblem(draft) ? Math.ceil((limit * 2) / 3) : limit;
  // Reusing the earlier message's key would make this an edit, so the key must differ even if the clock has not moved.
  const at = draft.place?.kind === "channel" ? Math.max(now, draft.place.at + 1) : now;
  if (recent.filter(({ kind }) => kind === "channel").length < allowedMessages)
    return { kind: "channel", key: `watch:${draft.id}:${at}`, at };
  const digest = recent
    .filter((place) => place.kind === "digest" && (!isProblem(draft) || place.at > now - digestOpenMs))
    .sort((a, b) => b.at - a.at)[0];
  return digest ?? { kind: "digest", key: `watch-digest:${draft.channelId}:${now}`, at: now };
}

/**
 * Returns the related ongoing incidents, private ones first. An incident about a whole cluster takes only notices about
 * nodes, or it would silence every channel.
 */
export function relatedIncidents(
  { about }: Pick<Notice, "about">,
  incidents: readonly Incident[],
): readonly Incident[] {
  const isAbout = ({ service }: Incident): boolean =>
    about.some(
      ({ cluster, namespace, name }) =>
        service?.cluster === cluster && (service.namespace ?? "") === namespace && (service.name ?? name) === name,
    );
  return incidents
    .filter((incident) => isOngoing(incident) && !incident.isDrill && isAbout(incident))
    .sort((a, b) => Number(b.isPrivate) - Number(a.isPrivate));
}
