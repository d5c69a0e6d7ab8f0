// Rewrites `/ops ` in an answer to what its reader types before a command.

import type { Form, Reply } from "../ports/surface.ts";
import { detailOf, type Refusal, withDetail, withHint } from "../refusal.ts";
import { commandsAs } from "../verbs/command-text.ts";
import { mapMessage } from "./map-message.ts";
import type { Message } from "./message.ts";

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

export function replyWithPrefix(reply: Reply, prefix: string): Reply {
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

export function refusalWithPrefix(refusal: Refusal, prefix: string): Refusal {
  const { message, hint } = refusal;
  const form = detailOf(refusal, "form");
  const errors = Object.entries(form?.errors ?? {}).map(([field, text]) => [field, commandsAs(text, prefix)]);
  const shown =
    form === undefined ? refusal : withDetail({ kind: "form", errors: Object.fromEntries(errors) }, refusal);
  return withHint(commandsAs(hint, prefix), { ...shown, message: commandsAs(message, prefix) });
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
