// conversations.*, the changing half: open, create, join, invite, topic, purpose, archive. Source: docs.slack.dev/reference/methods/conversations.create and siblings.

import type { SlackContext } from "../context.ts";
import { memberJoined } from "../events.ts";
import { listOf, textOf } from "../read.ts";
import type { Channel, Obj } from "../records.ts";
import { BOT_USER, channel as newChannel } from "../seed.ts";
import { channelJson } from "../wire.ts";
import { directChannel } from "./direct.ts";
import { checkScope, findChannelFor, findJoinedChannel, type Methods, no, ok, truthy, writeScopes } from "./method.ts";

/** Source: the limit of conversations.setTopic and setPurpose. */
const MAX_TOPIC = 250;
const MAX_NAME = 80;
const MAX_INVITED = 100;

function usersArg(args: Obj): readonly string[] {
  const listed = listOf(args.users).filter((each) => typeof each === "string");
  return listed.length > 0
    ? listed
    : textOf(args.users)
        .split(",")
        .map((each) => each.trim())
        .filter((each) => each !== "");
}

function open(inside: SlackContext, args: Obj): Obj {
  const wanted = usersArg(args);
  const short = (channel: Channel) => (truthy(args.return_im) ? channelJson(channel) : { id: channel.id });
  if (textOf(args.channel) !== "") {
    const sought = findChannelFor(inside, args, "read");
    return sought.kind === "no"
      ? sought.reply
      : ok({ no_op: true, already_open: true, channel: short(sought.channel) });
  }
  const [first, ...more] = wanted;
  if (first === undefined) return no("users_list_not_supplied");
  if (more.length > 0) return openGroup(inside, wanted);
  const refusal = checkScope(inside, "im:write");
  if (refusal !== undefined) return refusal;
  const before = inside.state.channels.size;
  const direct = directChannel(inside, first);
  if (direct.kind === "no") return direct.reply;
  const known = inside.state.channels.size === before ? { no_op: true, already_open: true } : {};
  return ok({ ...known, channel: short(direct.channel) });
}

function openGroup(inside: SlackContext, users: readonly string[]): Obj {
  const refusal = checkScope(inside, "mpim:write");
  if (refusal !== undefined) return refusal;
  if (users.some((user) => !inside.state.users.has(user))) return no("user_not_found");
  if (users.length > 8) return no("too_many_users");
  const members = [...new Set([...users, BOT_USER])].toSorted();
  const open = [...inside.state.channels.values()].find(
    (channel) => channel.kind === "mpim" && channel.members.toSorted().join() === members.join(),
  );
  if (open !== undefined) return ok({ no_op: true, already_open: true, channel: { id: open.id } });
  const names = members.map((id) => inside.state.users.get(id)?.name ?? id);
  const channel = created(inside, `mpdm-${names.join("--")}-1`, "mpim", members);
  return ok({ channel: { id: channel.id } });
}

function created(inside: SlackContext, name: string, kind: Channel["kind"], members: readonly string[]): Channel {
  const channel = newChannel({
    id: inside.state.newId("C"),
    name,
    kind,
    creator: BOT_USER,
    created: Math.floor(inside.clock.now() / 1000),
    members,
  });
  inside.state.putChannel(channel);
  return channel;
}

function create(inside: SlackContext, args: Obj): Obj {
  const name = textOf(args.name);
  if (name === "") return no("invalid_name_required");
  if (name.length > MAX_NAME) return no("invalid_name_maxlength");
  if (!/^[a-z0-9_-]+$/.test(name)) return no("invalid_name_specials");
  const kind = truthy(args.is_private) ? "private" : "public";
  const refusal = checkScope(inside, kind === "private" ? "groups:write" : "channels:manage");
  if (refusal !== undefined) return refusal;
  if ([...inside.state.channels.values()].some((channel) => channel.name === name)) return no("name_taken");
  return ok({ channel: channelJson(created(inside, name, kind, [BOT_USER])) });
}

function join(inside: SlackContext, args: Obj): Obj {
  const sought = findChannelFor(inside, args, "read");
  if (sought.kind === "no") return sought.reply;
  const { channel } = sought;
  if (channel.kind !== "public") return no("method_not_supported_for_channel_type");
  if (channel.archived) return no("is_archived");
  if (channel.members.includes(BOT_USER)) {
    return ok({
      channel: channelJson(channel),
      warning: "already_in_channel",
      response_metadata: { warnings: ["already_in_channel"] },
    });
  }
  return ok({ channel: channelJson(withMembers(inside, channel, [BOT_USER])) });
}

function withMembers(inside: SlackContext, channel: Channel, users: readonly string[]): Channel {
  const next = { ...channel, members: [...channel.members, ...users] };
  inside.state.putChannel(next);
  for (const user of users) memberJoined(inside, next, user, BOT_USER);
  return next;
}

function invite(inside: SlackContext, args: Obj): Obj {
  const sought = findJoinedChannel(inside, args, "write");
  if (sought.kind === "no") return sought.reply;
  const users = usersArg(args);
  if (users.length === 0) return no("no_user");
  if (users.length > MAX_INVITED) return no("too_many_users");
  const errors = users.flatMap((user) => {
    const error = formatNotInvited(inside, sought.channel, user);
    return error === undefined ? [] : [{ user, ok: false, error }];
  });
  const fresh = [...new Set(users)].filter((id) => !errors.some(({ user }) => user === id));
  const [first] = errors;
  if (first !== undefined && (!truthy(args.force) || fresh.length === 0)) return no(first.error, { errors });
  return ok({
    channel: channelJson(withMembers(inside, sought.channel, fresh)),
    ...(first !== undefined && { errors }),
  });
}

function formatNotInvited(inside: SlackContext, channel: Channel, id: string): string | undefined {
  const user = inside.state.users.get(id);
  if (id === BOT_USER) return "cant_invite_self";
  if (user === undefined || user.deleted) return "user_not_found";
  if (channel.members.includes(id)) return "already_in_channel";
  if (user.isStranger) return "cant_invite";
  return user.isUltraRestricted ? "ura_max_channels" : undefined;
}

function setNote(field: "topic" | "purpose") {
  return (inside: SlackContext, args: Obj): Obj => {
    const sought = findJoinedChannel(inside, args, "write");
    if (sought.kind === "no") return sought.reply;
    const value = textOf(args[field]);
    if (value.length > MAX_TOPIC) return no("too_long");
    const channel = { ...sought.channel, [field]: value };
    inside.state.putChannel(channel);
    return ok({ [field]: value, channel: channelJson(channel) });
  };
}

function archive(inside: SlackContext, args: Obj): Obj {
  const sought = findChannelFor(inside, args, "write");
  if (sought.kind === "no") return sought.reply;
  const { channel } = sought;
  if (channel.archived) return no("already_archived");
  if (channel.isGeneral) return no("cant_archive_general");
  if (!channel.members.includes(BOT_USER)) return no("not_in_channel");
  inside.state.putChannel({ ...channel, archived: true });
  return ok();
}

const write = { token: "bot", scopes: writeScopes } as const;

export const channels: Methods = {
  "conversations.open": { ...write, tier: 3, run: open },
  "conversations.create": { ...write, tier: 2, run: create },
  "conversations.join": { token: "bot", scopes: ["channels:join"], tier: 3, run: join },
  "conversations.invite": { ...write, tier: 3, run: invite },
  "conversations.setTopic": { ...write, tier: 2, run: setNote("topic") },
  "conversations.setPurpose": { ...write, tier: 2, run: setNote("purpose") },
  "conversations.archive": { ...write, tier: 2, run: archive },
};
