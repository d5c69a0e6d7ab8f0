// Turns Slack's messages and forms into lines of plain text.
import { objOf, objsOf, textOf } from "../slack/read.ts";
import type { Message, Obj } from "../slack/records.ts";
import { defaultUsergroups, defaultUsers } from "../slack/seed.ts";

/** A channel's name by its id. */
export type ChannelName = (id: string) => string;

const names = new Map<string, string>([
  ...defaultUsers.map(({ id, name }) => [id, name] as const),
  ...defaultUsergroups.map(({ id, handle }) => [id, handle] as const),
]);

export const userName = (id: string): string => names.get(id) ?? id;

/** With blocks, a message's own text is only for notifications. */
export function formatMessage(message: Pick<Message, "text" | "blocks">, channelName: ChannelName): readonly string[] {
  const texts =
    message.blocks.length === 0
      ? [formatMarkup(message.text, channelName)]
      : message.blocks.map((block) => formatNode(block, channelName));
  return texts.flatMap((text) => text.split("\n")).filter((line) => line.trim() !== "");
}

export function formatForm(view: Obj, channelName: ChannelName): readonly string[] {
  const submit = view.submit === undefined ? [] : [`[${textOf(objOf(view.submit).text)}]`];
  return [...formatMessage({ text: "", blocks: objsOf(view.blocks) }, channelName), ...submit];
}

const taskMarks: Readonly<Record<string, string>> = { pending: "○", in_progress: "●", complete: "✓", error: "✗" };

/** A task of a plan, with the mark that the page draws for its status. */
export function taskLine({ status, title }: Obj, details: string): string {
  return `${taskMarks[textOf(status)]} ${textOf(title)}${details === "" ? "" : `: ${details}`}`;
}

/** A block, an element or a text object. */
function formatNode(node: Obj, channelName: ChannelName): string {
  const format = (value: unknown, separator = ""): string =>
    objsOf([value].flat())
      .map((inner) => formatNode(inner, channelName))
      .join(separator);
  switch (node.type) {
    case "mrkdwn":
      return formatMarkup(textOf(node.text), channelName);
    case "button":
      return `[${format(node.text)}]`;
    case "overflow":
      return `[⋯ ${objsOf(node.options)
        .map((entry) => format(entry.text))
        .join(" | ")}]`;
    case "user":
    case "usergroup":
      return `@${userName(textOf(node.user_id ?? node.usergroup_id))}`;
    case "channel":
      return `#${channelName(textOf(node.channel_id))}`;
    case "emoji":
      return `:${textOf(node.name)}:`;
    case "date":
      return textOf(node.fallback);
    case "link":
      return node.text === undefined ? textOf(node.url) : `${textOf(node.text)} (${textOf(node.url)})`;
    case "image":
      return `(image: ${textOf(node.alt_text)})`;
    case "input":
      return `${format(node.label)} <${textOf(node.block_id)}>${formatControl(objOf(node.element))}`;
    case "container":
      return `▸ ${format(node.title)}\n${format(node.child_blocks, "\n").replaceAll(/^(?=.*\S)/gm, "  ┆ ")}`;
    case "plan":
      return [textOf(node.title), ...objsOf(node.tasks).map((task) => taskLine(task, format(task.details)))].join("\n");
    case "data_table":
    case "table":
      return (Array.isArray(node.rows) ? node.rows : []).map((row) => format(row, " | ")).join("\n");
    case "actions":
    case "context":
      return format(node.elements, " ");
    case "rich_text":
    case "rich_text_list":
      return format(node.elements, "\n");
    case "header":
    case "section":
      return format([node.text, ...objsOf(node.fields), node.accessory], "\n");
    default:
      return textOf(node.text) + format(node.elements);
  }
}

/** What a picker holds and offers. */
function formatControl({ type, options, initial_option, initial_user, initial_value }: Obj): string {
  const isShort = typeof initial_value === "string" && !initial_value.includes("\n");
  const initial =
    textOf(objOf(initial_option).value) || userName(textOf(initial_user)) || (isShort ? initial_value : "");
  const offered = type === "external_select" ? "search" : objsOf(options).map(formatOption).join(" | ");
  return `${initial && ` = ${initial}`}${offered && ` (${offered})`}`;
}

export function formatOption({ text, description }: Obj): string {
  return [text, description]
    .map((one) => textOf(objOf(one).text))
    .filter(Boolean)
    .join(" · ");
}

/** Resolves Slack's <…> forms and its three escapes. Source: docs.slack.dev/messaging/formatting-message-text. */
function formatMarkup(text: string, channelName: ChannelName): string {
  const resolve = (_: string, target: string, label: string | undefined): string => {
    if (target.startsWith("@")) return `@${userName(target.slice(1))}`;
    if (target.startsWith("#")) return `#${channelName(target.slice(1))}`;
    if (target.startsWith("!subteam^")) return `@${userName(target.slice("!subteam^".length))}`;
    if (target.startsWith("!")) return label ?? `@${target.slice(1)}`;
    return label === undefined ? target : `${label} (${target})`;
  };
  return text
    .replace(/<([^<>|]+)(?:\|([^<>]*))?>/g, resolve)
    .replaceAll("&lt;", "<")
    .replaceAll("&gt;", ">")
    .replaceAll("&amp;", "&");
}
