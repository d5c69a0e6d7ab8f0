// A refusal as a message: what is wrong, what to do instead, and the choices that would be right.

import type { Message, Part } from "../../../core/messages/message.ts";
import { message } from "../../../core/messages/message.ts";
import type { Refusal } from "../../../core/refusal.ts";
import { sentence } from "../../../core/verbs/command-text.ts";

export function refusalMessage(refusal: Refusal): Message {
  const parts: Part[] = [{ kind: "text", icon: "stop", text: sentence(refusal.message) }];
  if (refusal.hint !== "") parts.push({ kind: "text", text: sentence(refusal.hint) });
  if (refusal.choices !== undefined && refusal.choices.length > 0) {
    parts.push({ kind: "menu", label: "Choose one", choices: refusal.choices });
  }
  return message(refusal.message, parts);
}
