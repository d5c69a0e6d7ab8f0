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
export function messageWithPrefix(message: Message, prefix: string): Message {
  if (prefix === "/ops ") return message;
  const { summary, parts, attachments } = mapMessage(message, (text) => commandsAs(text, prefix));
  const pages = message.pages?.map(
    (page) => messageWithPrefix({ summary, parts: page, attachments: [] }, prefix).parts,
  );
  return {
    ...(pages && { pages }),
    summary,
    parts: message.parts.map((part, at) => ("isVerbatim" in part && part.isVerbatim ? part : (parts[at] ?? part))),
    attachments: message.attachments.map((file, at) => (file.isVerbatim ? file : (attachments[at] ?? file))),
  };
}

/** Wraps a surface so that its answers name commands as the requester can type them. */
export function withCommandPrefix(surface: Surface, command: string): Surface {
  const prefixFor = ({ threadTs }: Pick<Origin, "threadTs">) => commandPrefix(command, threadTs);
  const { forms } = surface;
  return {
    ready: (input) => surface.ready(input)?.then((reply) => replyWithPrefix(reply, prefixFor(input.origin))) ?? null,
    command: async (input) => replyWithPrefix(await surface.command(input), prefixFor(input.origin)),
    openVote: async (origin, choice, value, card) => {
      const form = await surface.openVote(origin, choice, value, card);
      // A form is in no thread, although Slack names one for a card that has replies.
      const prefix = commandPrefix(command, null);
      if (isRefusal(form)) return refusalWithPrefix(form, prefix);
      return { ...form, body: messageWithPrefix(form.body, prefix) };
    },
    vote: async (input) => replyWithPrefix(await surface.vote(input), commandPrefix(command, null)),
    press: async (origin, action, value, card) =>
      replyWithPrefix(await surface.press(origin, action, value, card), prefixFor(origin)),
    home: async (account) => {
      const shown = await surface.home(account);
      const prefix = commandPrefix(command, null);
      return isRefusal(shown) ? refusalWithPrefix(shown, prefix) : messageWithPrefix(shown, prefix);
    },
    ...(surface.incidentChannels === undefined ? {} : { incidentChannels: surface.incidentChannels }),
    answerPosted: (...posted) => surface.answerPosted(...posted),
    ...(forms === undefined
      ? {}
      : {
          forms: { ...forms, open: async (input) => replyWithPrefix(await forms.open(input), prefixFor(input.origin)) },
        }),
    postAltered: (...altered) => surface.postAltered(...altered),
  };
}

function replyWithPrefix(reply: Reply, prefix: string): Reply {
  if (prefix === "/ops ") return reply;
  switch (reply.kind) {
    case "message":
      return { ...reply, message: messageWithPrefix(reply.message, prefix) };
    case "refusal":
      return { ...reply, refusal: refusalWithPrefix(reply.refusal, prefix) };
    case "form":
      return { ...reply, form: formWithPrefix(reply.form, prefix) };
    case "nothing":
      return reply;
    default:
      return reply satisfies never;
  }
}

function refusalWithPrefix(refusal: Refusal, prefix: string): Refusal {
  const { message, hint, atFields } = refusal;
  const errors = Object.entries(atFields ?? {}).map(([field, text]) => [field, commandsAs(text, prefix)]);
  const shown = atFields === undefined ? refusal : { ...refusal, atFields: Object.fromEntries(errors) };
  return { ...shown, message: commandsAs(message, prefix), hint: commandsAs(hint, prefix) };
}

function formWithPrefix(form: Form, prefix: string): Form {
  const { intro, body, lacks } = form;
  const base = lacks === undefined ? form : { ...form, lacks: refusalWithPrefix(lacks, prefix) };
  return {
    ...base,
    intro: commandsAs(intro, prefix),
    ...(body === undefined ? {} : { body: messageWithPrefix(body, prefix) }),
  };
}
