// Builds one user's view of the page: the initial state, then a stream of changes.

import type { IncomingMessage, ServerResponse } from "node:http";
import type { SlackContext } from "./context.ts";
import { sendText } from "./http.ts";
import type { Change } from "./hub.ts";
import { isHome, isModal, knownBlocks } from "./page-blocks.ts";
import type { PageChannel, PageEvent, PageFile, PageMessage, PageState, PageUser } from "./page-protocol.ts";
import { textOf } from "./read.ts";
import type { Channel, Message, StoredFile, User, ViewRecord } from "./records.ts";
import { BOT_USER, SLACKBOT, TEAM } from "./seed.ts";

function pageUser(user: User): PageUser {
  const { id, name, realName, title, color, isBot, tz } = user;
  return { id, name, realName, title, color, isBot, timeZone: tz };
}

export function pageFile(file: StoredFile): PageFile {
  const { id, name, title, size, mimetype } = file;
  return { id, name, title, size, mimetype, href: `/page/files/${id}` };
}

/** The page has no channel browser: it lists the public channels that the app created, so that people can join them. */
function isListed(channel: Channel | undefined, me: string): channel is Channel {
  if (channel === undefined) return false;
  return channel.members.includes(me) || (channel.kind === "public" && channel.creator === BOT_USER);
}

function pageChannel(inside: SlackContext, channel: Channel, me: string): PageChannel {
  const kind = channel.kind === "mpim" ? "private" : channel.kind;
  const other = channel.members.find((member) => member !== me);
  return {
    id: channel.id,
    name: kind === "im" ? (inside.state.users.get(other ?? "")?.name ?? "") : channel.name,
    kind,
    topic: channel.topic,
    ...(kind === "im" && other !== undefined && { withUser: other }),
    ...(!channel.members.includes(me) && { preview: true }),
    ...(channel.archived && { archived: true }),
    ...(channel.canvas !== undefined && { canvas: channel.canvas.markdown }),
    pins: channel.pins.map((pin) => pin.ts),
    bookmarks: channel.bookmarks.map(({ title, link }) => ({ title, link })),
  };
}

function pageMessage(inside: SlackContext, message: Message): PageMessage {
  const { channel, ts, threadTs, user, text, reactions } = message;
  const attached = (message.attachments ?? []).flatMap((one) => [textOf(one.title), textOf(one.text)]);
  return {
    channel,
    ts,
    ...(threadTs !== undefined && { threadTs }),
    user,
    text: [text, ...attached].filter((line) => line !== "").join("\n"),
    // What people type is drawn from its text; the rich_text twin is only for the app.
    blocks: message.botId === undefined ? [] : knownBlocks(message.blocks),
    files: message.files.flatMap((id) => {
      const file = inside.state.files.get(id);
      return file === undefined ? [] : [pageFile(file)];
    }),
    reactions,
    edited: message.edited !== undefined,
    ephemeral: message.ephemeralTo !== undefined,
    replyCount: inside.state.replies(channel, ts).length,
  };
}

function homeView(record: ViewRecord | undefined): PageState["home"] {
  return record !== undefined && isHome(record.view) ? record.view : null;
}

function isConnected(inside: SlackContext): boolean {
  return inside.app().requestUrl !== undefined || inside.sockets.connected();
}

/** Undefined when nobody on the page has this id. */
export function pageState(inside: SlackContext, texts: PageTexts, as: string): PageState | undefined {
  const { state } = inside;
  const people = [...state.users.values()];
  const me = people.find((user) => user.onPage && (as === "" || user.id === as));
  if (me === undefined) return undefined;
  const mine = [...state.channels.values()].filter((channel) => isListed(channel, me.id));
  const { commands, shortcuts, suggestedPrompts } = inside.app();
  return {
    team: { id: TEAM.id, name: TEAM.name },
    me: pageUser(me),
    users: people.filter((user) => (user.onPage || user.isBot) && user.id !== SLACKBOT).map(pageUser),
    channels: mine.map((channel) => pageChannel(inside, channel, me.id)),
    messages: mine.flatMap((channel) => state.messages(channel.id)).map((message) => pageMessage(inside, message)),
    home: homeView(state.homes.get(me.id)),
    commands: commands.map(({ command, description, usageHint }) => ({ command, description, usageHint })),
    shortcuts,
    suggestedPrompts,
    appConnected: isConnected(inside),
    ...texts,
  };
}

/** Undefined for changes that this person does not see. */
function eventFor(inside: SlackContext, change: Change, me: string): PageEvent | undefined {
  const listed = (channel: string) => isListed(inside.state.channels.get(channel), me);
  const sees = (message: Message) =>
    message.ephemeralTo === undefined ? listed(message.channel) : message.ephemeralTo === me;
  switch (change.kind) {
    case "message":
      return sees(change.message) ? { kind: "message", message: pageMessage(inside, change.message) } : undefined;
    case "deleted": {
      const { channel, ts } = change.message;
      return sees(change.message) ? { kind: "deleted", channel, ts } : undefined;
    }
    case "channel": {
      const channel = inside.state.channels.get(change.channel);
      return isListed(channel, me) ? { kind: "channel", channel: pageChannel(inside, channel, me) } : undefined;
    }
    case "home":
      return change.view.user === me && isHome(change.view.view) ? { kind: "home", view: change.view.view } : undefined;
    case "modal": {
      const { view, stack } = change;
      return view.user === me && isModal(view.view)
        ? { kind: "modal", viewId: view.id, view: view.view, stack }
        : undefined;
    }
    case "modal-closed":
      return change.user === me ? { kind: "modal-closed", viewId: change.viewId } : undefined;
    case "app":
      return { kind: "app", connected: isConnected(inside) };
    case "file":
    case "log":
      return undefined;
  }
}

const HEARTBEAT_MS = 15_000;

/** Server-sent events until the browser goes; a modal left open by a reload is shown again. */
export function streamTo(inside: SlackContext, as: string, request: IncomingMessage, response: ServerResponse): void {
  const user = inside.state.users.get(as);
  if (user === undefined || !user.onPage) {
    sendText(response, 404, `no person ${as}`);
    return;
  }
  response.writeHead(200, {
    "content-type": "text/event-stream",
    "cache-control": "no-store",
    connection: "keep-alive",
  });
  response.write(":\n\n");
  const send = (event: PageEvent) => response.write(`data: ${JSON.stringify(event)}\n\n`);
  const channels = [...inside.state.channels.values()];
  const joined = new Set(channels.filter((channel) => isListed(channel, as)).map((channel) => channel.id));
  const stop = inside.hub.listen((change) => {
    const event = eventFor(inside, change, as);
    if (event === undefined) return;
    send(event);
    if (event.kind !== "channel" || joined.has(event.channel.id)) return;
    // Somebody invited into a channel sees what was said there before.
    joined.add(event.channel.id);
    for (const message of inside.state.messages(event.channel.id)) {
      send({ kind: "message", message: pageMessage(inside, message) });
    }
  });
  inside.modals.stackOf(as).forEach((record, index) => {
    if (isModal(record.view)) send({ kind: "modal", viewId: record.id, view: record.view, stack: index + 1 });
  });
  const beat = setInterval(() => response.write(":\n\n"), HEARTBEAT_MS).unref();
  request.on("close", () => {
    clearInterval(beat);
    stop();
  });
}

/** What the program that starts the local Slack wants the page to say. */
export type PageTexts = Pick<PageState, "greeting" | "links" | "completions">;
