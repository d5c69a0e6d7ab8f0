// Direct messages between the app and one person, opened on first use.
import type { SlackContext } from "../context.ts";
import { BOT_USER, channel as newChannel } from "../seed.ts";
import { type ChannelLookup, no } from "./method.ts";

/** Opens the direct message with this person, or finds it open. */
export function directChannel(inside: SlackContext, userId: string): ChannelLookup {
  const { state } = inside;
  const user = state.users.get(userId);
  if (user === undefined) return { kind: "no", reply: no("user_not_found") };
  if (user.isBot) return { kind: "no", reply: no("cannot_dm_bot") };
  if (user.deleted) return { kind: "no", reply: no("user_disabled") };
  const open = [...state.channels.values()].find(
    (each) => each.kind === "im" && [userId, BOT_USER].every((one) => each.members.includes(one)),
  );
  if (open !== undefined) return { kind: "found", channel: open };
  const channel = newChannel({
    id: state.newId("D"),
    name: "",
    kind: "im",
    creator: BOT_USER,
    created: Math.floor(inside.clock.now() / 1000),
    members: [userId, BOT_USER],
  });
  state.putChannel(channel);
  return { kind: "found", channel };
}
