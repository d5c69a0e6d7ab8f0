// A person joins or leaves a channel, invites somebody, or edits the channel's canvas.

import type { SlackContext } from "../context.ts";
import { memberJoined, memberLeft } from "../events.ts";
import type { PageAct } from "../page-protocol.ts";
import type { Channel } from "../records.ts";
import { type ActOutcome, done, lookUpChannel, lookUpUser, problem } from "./outcome.ts";

type Act<Kind> = Extract<PageAct, { kind: Kind }>;

export function join(inside: SlackContext, act: Act<"join">): ActOutcome {
  const user = lookUpUser(inside, act.as);
  if (user.kind === "no") return user.outcome;
  const channel = inside.state.channels.get(act.channel);
  if (channel?.members.includes(act.as)) return done;
  if (channel?.kind !== "public" || user.value.isRestricted)
    return problem(`There is no conversation ${act.channel} here.`);
  return channel.archived
    ? problem(`#${channel.name} is archived.`)
    : add(inside, channel, { user: act.as, inviter: "" });
}

export function asMember(inside: SlackContext, act: Act<"leave" | "invite" | "edit-canvas">): ActOutcome {
  const user = lookUpUser(inside, act.as);
  if (user.kind === "no") return user.outcome;
  const seen = lookUpChannel(inside, act.channel, user.value);
  if (seen.kind === "no") return seen.outcome;
  const channel = seen.value;
  if (channel.kind === "im" || channel.kind === "mpim") return problem("This works only in a channel.");
  switch (act.kind) {
    case "leave":
      inside.state.putChannel({ ...channel, members: channel.members.filter((id) => id !== act.as) });
      memberLeft(inside, channel, act.as);
      return done;
    case "invite": {
      const invited = lookUpUser(inside, act.user);
      return invited.kind === "no" ? invited.outcome : add(inside, channel, { user: act.user, inviter: act.as });
    }
    case "edit-canvas":
      if (channel.canvas === undefined) return problem(`#${channel.name} has no canvas.`);
      inside.state.putChannel({ ...channel, canvas: { ...channel.canvas, markdown: act.markdown } });
      return done;
  }
}

function add(
  inside: SlackContext,
  channel: Channel,
  { user, inviter }: { readonly user: string; readonly inviter: string },
): ActOutcome {
  if (channel.members.includes(user)) return done;
  const next = { ...channel, members: [...channel.members, user] };
  inside.state.putChannel(next);
  memberJoined(inside, next, user, inviter);
  return done;
}
