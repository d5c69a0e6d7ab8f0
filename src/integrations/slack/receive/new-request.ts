// Handles the global shortcut by opening a form for any command, since a shortcut has no channel.
import { newRequestView } from "../render/views.ts";
import { openView } from "./answer.ts";
import type { SlackContext } from "./context.ts";
import type { Incoming } from "./incoming.ts";

export async function openNewRequest(
  talk: SlackContext,
  incoming: Extract<Incoming, { kind: "new-request" }>,
): Promise<void> {
  await openView(talk, newRequestView(talk.command), incoming.trigger);
}
