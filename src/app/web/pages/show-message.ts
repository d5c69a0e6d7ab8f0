// Renders a message for one visitor, with the names of its people and channels, which Slack's clients would look up.

import { withTimeout } from "../../../core/async/timeout.ts";
import { bold, type Message, message, type Span } from "../../../core/messages/message.ts";
import { isRefusal } from "../../../core/refusal.ts";
import type { Deps } from "../../../dispatch/deps.ts";
import { mapSpans } from "../../../integrations/slack/names.ts";
import type { Visit } from "./context.ts";
import { allParts, messageHtml } from "./html/message.ts";

/** A page does not wait for a slow Slack. It shows the id instead. */
const lookupMs = 1_000;

export async function showMessage({ handling, visitor }: Visit, whole: Message): Promise<string> {
  const onePage = message(whole.summary, allParts(whole), whole.attachments);

  const userIds = new Set<string>();
  const channelIds = new Set<string>();
  mapSpans(onePage, (span) => {
    if (typeof span !== "string" && span.kind === "person") userIds.add(span.userId);
    if (typeof span !== "string" && span.kind === "channel") channelIds.add(span.channelId);
    return span;
  });
  const names = await lookUpNames(handling.deps, { userIds, channelIds });

  // Names go in before the message is sanitized: people choose their own.
  const named = mapSpans(onePage, (span) => withName(span, names));
  return messageHtml(named, { zone: visitor.person.zone, csrf: visitor.csrfToken });
}

interface Mentioned {
  readonly userIds: ReadonlySet<string>;
  readonly channelIds: ReadonlySet<string>;
}

async function lookUpNames({ people, clock }: Deps, mentioned: Mentioned): Promise<ReadonlyMap<string, string>> {
  const names = new Map<string, string>();
  async function note(id: string, lookup: ReturnType<typeof people.person | typeof people.channel>): Promise<void> {
    const found = await withTimeout<Awaited<typeof lookup>, null>(clock, lookupMs, lookup, () => null);
    if (found !== null && !isRefusal(found) && found.name !== "") names.set(id, found.name);
  }

  await Promise.all([
    ...[...mentioned.userIds].map((id) => note(id, people.person(id))),
    ...[...mentioned.channelIds].map((id) => note(id, people.channel(id))),
  ]);
  return names;
}

function withName(span: Span, names: ReadonlyMap<string, string>): Span {
  if (typeof span === "string") return span;
  if (span.kind === "person") return bold(`@${names.get(span.userId) ?? span.userId}`);
  if (span.kind === "channel") return bold(`#${(names.get(span.channelId) ?? span.channelId).replace(/^#/, "")}`);
  return span;
}
