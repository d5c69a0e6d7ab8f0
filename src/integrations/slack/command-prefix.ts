// Rewrites `/ops ` in outgoing text to the configured slash command, or to `!` in threads.
// Slack accepts no slash command in a thread.

import { mapMessage } from "../../core/messages/map-message.ts";
import type { Message } from "../../core/messages/message.ts";
import type { Form, Origin, Reply, Surface } from "../../core/ports/surface.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { commandsAs } from "../../core/verbs/command-text.ts";

/** Returns the prefix of commands: the slash command, or `!` in a thread. */
export function commandPrefix(command: string, threadTs: string | null): string {
  return threadTs === null ? `/${command.replace(/^\//, "")} ` : "!";
}

/** Rewrites the commands in a message. Returns the same object if the prefix is `/ops `. */
export function messageAs(message: Message, start: string): Message {
  return start === "/ops " ? message : mapMessage(message, (text) => commandsAs(text, start));
}

/** Wraps a surface so that its answers name commands as the requester can type them. */
export function withCommandPrefix(surface: Surface, command: string): Surface {
  const startFor = ({ threadTs }: Pick<Origin, "threadTs">) => commandPrefix(command, threadTs);
  const { forms } = surface;
  return {
    ready: (input) => surface.ready(input)?.then((reply) => replyAs(reply, startFor(input.origin))) ?? null,
    command: async (input) => replyAs(await surface.command(input), startFor(input.origin)),
    openVote: async (origin, choice, value, card) => {
      const form = await surface.openVote(origin, choice, value, card);
      const start = startFor(origin);
      if (isRefusal(form)) return refusalAs(form, start);
      // A diff is shown as it is, also where it holds "/ops ".
      return { ...form, body: { ...messageAs(form.body, start), attachments: form.body.attachments } };
    },
    vote: async (input) => replyAs(await surface.vote(input), startFor(input.origin)),
    press: async (origin, action, value, card) =>
      replyAs(await surface.press(origin, action, value, card), startFor(origin)),
    home: async (account) => {
      const shown = await surface.home(account);
      const start = commandPrefix(command, null);
      return isRefusal(shown) ? refusalAs(shown, start) : messageAs(shown, start);
    },
    ...(surface.incidentChannels === undefined ? {} : { incidentChannels: surface.incidentChannels }),
    answerPosted: (...posted) => surface.answerPosted(...posted),
    ...(forms === undefined
      ? {}
      : { forms: { ...forms, open: async (input) => replyAs(await forms.open(input), startFor(input.origin)) } }),
    postAltered: (...altered) => surface.postAltered(...altered),
  };
}

function replyAs(reply: Reply, start: string): Reply {
  if (start === "/ops ") return reply;
  switch (reply.kind) {
    case "message":
      return { ...reply, message: messageAs(reply.message, start) };
    case "refusal":
      return { ...reply, refusal: refusalAs(reply.refusal, start) };
    case "form":
      return { ...reply, form: formAs(reply.form, start) };
    case "nothing":
      return reply;
    default:
      return reply satisfies never;
  }
}

function refusalAs(refusal: Refusal, start: string): Refusal {
  const { message, hint, atFields } = refusal;
  const errors = Object.entries(atFields ?? {}).map(([field, text]) => [field, commandsAs(text, start)]);
  const shown = atFields === undefined ? refusal : { ...refusal, atFields: Object.fromEntries(errors) };
  return { ...shown, message: commandsAs(message, start), hint: commandsAs(hint, start) };
}

function formAs(form: Form, start: string): Form {
  const { intro, body, lacks } = form;
  const said = lacks === undefined ? form : { ...form, lacks: refusalAs(lacks, start) };
  return { ...said, intro: commandsAs(intro, start), ...(body === undefined ? {} : { body: messageAs(body, start) }) };
}
