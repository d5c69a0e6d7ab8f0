// Writes and reads the canvas of an incident channel as Markdown.
import { at, listAt, textAt } from "../../../core/json/json.ts";
import { sanitizeText } from "../sanitize.ts";
import type { Calls } from "./calls.ts";

export async function writeCanvas(calls: Calls, channelId: string, markdown: string): Promise<null> {
  const content = { document_content: { type: "markdown", markdown: sanitizeText(markdown) } };
  const id = await findCanvasId(calls, channelId);
  if (id === null) await calls.call("conversations.canvases.create", { channel_id: channelId, ...content });
  else
    await calls.call("canvases.edit", {
      channel_id: channelId,
      canvas_id: id,
      changes: [{ operation: "replace", ...content }],
    });
  return null;
}

export async function readCanvas(calls: Calls, channelId: string): Promise<string | null> {
  const id = await findCanvasId(calls, channelId);
  if (id === null) return null;
  const read = await calls.unless(["canvas_not_found", "canvas_deleted"], "canvases.getContent", { canvas_id: id });
  return read === null ? null : textAt(read, "content");
}

/** Newer channels list their canvas among the tabs. People add any canvas there, so only the bot's own counts. */
async function findCanvasId(calls: Calls, channel: string): Promise<string | null> {
  const properties = at(await calls.call("conversations.info", { channel }), "channel", "properties");
  const canvasId = textAt(properties, "canvas", "file_id");
  if (canvasId !== "") return canvasId;
  for (const tab of listAt(properties, "tabs")) {
    const file = textAt(tab, "data", "file_id");
    if (textAt(tab, "type") !== "canvas" || file === "") continue;
    const info = await calls.unless(["file_not_found", "file_deleted", "not_visible", "access_denied"], "files.info", {
      file,
    });
    // The bot's canvas of another incident may be a tab here too.
    const linkedChannel = textAt(info, "file", "linked_channel_id") || channel;
    if (textAt(info, "file", "user") === calls.botUserId && linkedChannel === channel) return file;
  }
  return null;
}
