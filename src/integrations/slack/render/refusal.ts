// Renders a refusal as a message, with its hint and a menu of valid choices.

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
