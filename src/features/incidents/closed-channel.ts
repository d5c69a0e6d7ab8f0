// Moves an incident out of a channel that a person archived or deleted.
// Slack sends the app no event for that, so the bot queries the channel's state.

import { bold } from "../../core/messages/message.ts";
import { notice } from "../../core/messages/notice.ts";
import type { Incident } from "../../core/records/incident.ts";
import { isOngoing } from "../../core/records/incident-status.ts";
import { postTo } from "../../core/records/outbox.ts";
import { isRefusal } from "../../core/refusal.ts";
import type { Deps } from "../../dispatch/deps.ts";
import { changeIfSameChannel } from "./channel.ts";
import { headline, joinButton } from "./model/message-parts.ts";
import { inNewChannel } from "./model/open.ts";

/** An open incident gets a new channel at once, and one that has ended gets it when it is reopened. Throws `TryLater`. */
export async function leaveClosedChannel(deps: Deps, incident: Incident): Promise<void> {
  const { channelId, isArchived } = incident.room;
  if (channelId === null || isArchived) return;
  const state = await deps.incidentChannels.state(channelId);
  // Once the bot is out of a private channel, it can't know who may still be invited.
  if (state !== "archived" && (state !== "gone" || incident.isPrivate)) return;
  const members = incident.isPrivate ? await deps.incidentChannels.members(channelId) : [];
  const closedText = `Somebody ${state === "gone" ? "deleted" : "archived"} the channel of ${incident.id}.`;
  await changeIfSameChannel(deps, incident, async (before, tx) => {
    if (before.room.isArchived) return null;
    const current = isRefusal(members) || members.length === 0 ? before : { ...before, people: members };
    if (!isOngoing(current))
      return {
        incident: { ...current, room: { ...current.room, invited: current.people, isArchived: true } },
        happened: [{ kind: "setting", text: closedText }],
      };
    const next = inNewChannel(current, deps.clock.now());
    const text = `${closedText} It is not resolved, so it goes on in #${next.room.name}.`;
    const warning = notice(
      "warn",
      [bold(headline(current)), ` · ${text}`],
      current.isPrivate ? [] : [joinButton(current)],
    );
    for (const to of recipients(current))
      await tx.outbox.put(postTo(to, `${current.id}:closed:${current.revision}:${to}`, warning));
    return { incident: next, happened: [{ kind: "setting", text }] };
  });
}

function recipients({ roles: { lead }, people, isPrivate, announcedIn }: Incident): readonly string[] {
  if (isPrivate) return people.filter((userId) => userId === lead?.userId);
  return [lead?.userId, announcedIn].flatMap((to) => to ?? []);
}
