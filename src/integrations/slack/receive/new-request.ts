// Handles the global shortcut by opening a form for any command, since a shortcut has no channel.

import { within } from "../../../core/async/within.ts";
import { newRequestView } from "../render/form-view.ts";
import { openView } from "./answer.ts";
import type { SlackContext } from "./context.ts";
import type { Incoming } from "./incoming.ts";

/** The trigger lasts three seconds. Without the list, the form still takes a command line. */
const verbsMs = 1_500;

export async function openNewRequest(
  talk: SlackContext,
  incoming: Extract<Incoming, { kind: "new-request" }>,
): Promise<void> {
  const { origin, trigger } = incoming;
  const verbs = await within(talk.clock, verbsMs, talk.surface.forms?.verbs(origin) ?? Promise.resolve([]), () => []);
  if (await openView(talk, newRequestView(talk.command, verbs), trigger)) return;
  if (verbs.length > 0) await openView(talk, newRequestView(talk.command, []), trigger);
}
