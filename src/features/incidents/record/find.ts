// Which incident is meant, and who may know of it.
import type { Asking } from "../../../core/verbs/action.ts";
import type { Incident } from "../../../core/records/incident.ts";
import { ongoingStates } from "../../../core/records/incident.ts";
import { oneLine } from "../../../core/text/one-line.ts";
import type { IncidentReads } from "../../../core/ports/incidents.ts";
import type { Channel } from "../../../core/ports/people.ts";
import { TryLater } from "../../../core/ports/rooms.ts";
import type { Refusal } from "../../../core/refusal.ts";
import { isRefusal, refuse } from "../../../core/refusal.ts";
import { mostOngoing } from "../model/open.ts";
import { headline } from "../model/words.ts";
import type { Deps } from "../../../dispatch/deps.ts";

export function noSuchIncident(id: string): Refusal {
  return refuse("no-such-incident", `There is no incident ${id}.`, "List of incidents: `/ops incidents`");
}

/** Events in other channels than the bot's own cost no look into the store. */
export async function incidentIn(
  { store }: Pick<Deps, "store">,
  channelId: string,
  channel: Channel | Refusal,
): Promise<Incident | null> {
  return isRefusal(channel) || channel.isOurs !== true ? null : store.incidents.inChannel(channelId);
}

export function ongoingIncidents({ incidents }: { readonly incidents: IncidentReads }): Promise<readonly Incident[]> {
  // Reopened ones can exceed the limit for new ones.
  return incidents.list({ states: ongoingStates, limit: 5 * mostOngoing });
}

/** Slack is asked each time, so whoever was removed from the channel is out at once. Without its answer nobody is in. */
export async function isMember(
  { rooms }: Pick<Deps, "rooms">,
  { room, people }: Incident,
  userId: string,
): Promise<boolean> {
  if (room.channelId === null || (people.includes(userId) && !room.invited.includes(userId)))
    return people.includes(userId);
  try {
    const members = await rooms.members(room.channelId);
    // Its follow-ups and its report outlast the channel. `people` then holds the last members.
    return isRefusal(members) ? room.isArchived && people.includes(userId) : members.includes(userId);
  } catch (error) {
    if (error instanceof TryLater) return false;
    throw error;
  }
}

/** Whether an answer to this person, in this place, may tell of it. */
export async function mayKnow(
  deps: Pick<Deps, "rooms">,
  incident: Incident,
  asking: Pick<Asking, "person" | "channelId" | "isShared">,
): Promise<boolean> {
  if (!incident.isPrivate) return true;
  if (asking.isShared === true && asking.channelId !== incident.room.channelId) return false;
  return isMember(deps, incident, asking.person.account.userId);
}

export async function findIncident(deps: Deps, typed: string | undefined, asking: Asking): Promise<Incident | Refusal> {
  const id = typed ?? asking.incident?.id;
  if (id === undefined) return whichIncident(deps, asking);
  const incident = await deps.store.incidents.get(id);
  if (incident === null) return noSuchIncident(id);
  if (await mayKnow(deps, incident, asking)) return incident;
  return refuse("private-incident", `${id} is private.`, "Type this in its channel. A member can invite you.");
}

/** To change it. Words that were typed in the channel of one incident never land in another by mistake. */
export async function findToChange(deps: Deps, typed: string | undefined, asking: Asking): Promise<Incident | Refusal> {
  const here = asking.incident?.id;
  if (typed === undefined || here === undefined || typed === here) return findIncident(deps, typed, asking);
  return refuse(
    "bad-argument",
    `This is the channel of ${here}, not of ${typed}.`,
    `Type it in another channel. If “${typed}” is part of your text, put the text in quotes.`,
  );
}

async function whichIncident(deps: Deps, { withIncident }: Asking): Promise<Refusal> {
  const open = (await ongoingIncidents(deps.store)).filter(({ isPrivate }) => !isPrivate).slice(0, 10);
  const choices =
    withIncident === undefined
      ? []
      : open.map((one) => ({ label: oneLine(`${one.id} ${headline(one)}`, 70), command: withIncident(one.id) }));
  return refuse(
    "no-such-incident",
    "This channel belongs to no incident.",
    `Type it in the incident's channel, or name the incident with --incident ${open[0]?.id ?? "inc-12"}.`,
    choices,
  );
}
