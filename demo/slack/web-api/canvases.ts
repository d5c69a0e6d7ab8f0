// A channel's own canvas. Source: docs.slack.dev/reference/methods/conversations.canvases.create, canvases.edit, canvases.getContent.
import type { SlackContext } from "../context.ts";
import { isObj, objsOf, parseJson, textOf } from "../read.ts";
import type { Channel, Obj } from "../records.ts";
import { BOT_USER } from "../seed.ts";
import { ownChannel } from "./marks.ts";
import { errorWithMessages, type Method, type Methods, no, ok } from "./method.ts";

const parsed = (value: unknown): unknown => (typeof value === "string" ? parseJson(value) : value);

function markdownOf(value: unknown): string | undefined {
  const content = parsed(value);
  return isObj(content) && content.type === "markdown" && typeof content.markdown === "string"
    ? content.markdown
    : undefined;
}

function holder(inside: SlackContext, args: Obj): Channel | undefined {
  const id = textOf(args.canvas_id);
  return [...inside.state.channels.values()].find(
    ({ canvas, members }) => canvas?.id === id && members.includes(BOT_USER),
  );
}

function create(inside: SlackContext, args: Obj): Obj {
  const on = ownChannel(inside, args.channel_id);
  if (on.kind === "no") return on.reply;
  if (on.channel.canvas !== undefined) return no("channel_canvas_already_exists");
  const markdown = args.document_content === undefined ? "" : markdownOf(args.document_content);
  if (markdown === undefined) return errorWithMessages("invalid_arguments", ["document_content must be markdown"]);
  const canvas = { id: inside.state.newId("F"), markdown };
  inside.state.putChannel({ ...on.channel, canvas });
  return ok({ canvas_id: canvas.id });
}

function edit(inside: SlackContext, args: Obj): Obj {
  const channel = holder(inside, args);
  if (channel?.canvas === undefined) return no("canvas_not_found");
  if (channel.archived) return no("restricted_action");
  const [change, ...more] = objsOf(parsed(args.changes));
  const markdown = markdownOf(change?.document_content);
  if (more.length > 0) return errorWithMessages("invalid_arguments", ["no more than 1 items allowed"]);
  if (change?.operation !== "replace" || change.section_id !== undefined || markdown === undefined)
    return errorWithMessages("invalid_arguments", ["the local Slack only replaces a whole canvas with markdown"]);
  inside.state.putChannel({ ...channel, canvas: { ...channel.canvas, markdown } });
  return ok();
}

function getContent(inside: SlackContext, args: Obj): Obj {
  const canvas = holder(inside, args)?.canvas;
  return canvas === undefined ? no("canvas_not_found") : ok({ content: canvas.markdown });
}

const method = (scope: string, tier: Method["tier"], run: Method["run"]): Method => ({
  token: "bot",
  scopes: [scope],
  tier,
  run: (inside, args) => (inside.app().canvases ? run(inside, args) : no("canvas_disabled_user_team")),
});

export const canvases: Methods = {
  "conversations.canvases.create": method("canvases:write", 2, create),
  "canvases.edit": method("canvases:write", 3, edit),
  "canvases.getContent": method("canvases:read", 3, getContent),
};
