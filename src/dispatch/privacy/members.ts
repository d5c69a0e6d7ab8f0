// Checks whether a person is a member of a private incident, and so may know of it.

import { TryLater } from "../../core/ports/incident-channels.ts";
import type { Incident } from "../../core/records/incident.ts";
import { isRefusal } from "../../core/refusal.ts";
import type { CommandContext } from "../../core/verbs/context.ts";
import type { Deps } from "../deps.ts";

/**
 * Slack is asked each time, so a person who was removed from the channel loses access at once. If Slack does not
 * answer, nobody is a member.
 */
export async function isMember(
  { incidentChannels }: Pick<Deps, "incidentChannels">,
  { room, people }: Incident,
  userId: string,
): Promise<boolean> {
  if (room.channelId === null || (people.includes(userId) && !room.invited.includes(userId)))
    return people.includes(userId);
  try {
    const members = await incidentChannels.members(room.channelId);
    // The incident's follow-ups and report outlast its channel. `people` then holds the last members.
    return isRefusal(members) ? room.isArchived && people.includes(userId) : members.includes(userId);
  } catch (error) {
    if (error instanceof TryLater) return false;
    throw error;
  }
}

/** Whether an answer to this person, in this channel, may mention the incident. */
export async function mayKnow(
  deps: Pick<Deps, "incidentChannels">,
  incident: Incident,
  commandContext: Pick<CommandContext, "person" | "channelId" | "isShared">,
): Promise<boolean> {
  if (!incident.isPrivate) return true;
  if (commandContext.isShared === true && commandContext.channelId !== incident.room.channelId) return false;
  return isMember(deps, incident, commandContext.person.account.userId);
}
