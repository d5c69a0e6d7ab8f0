// Renders a refusal as a message, with its hint and its choices.

import type { Message, Part } from "../../../core/messages/message.ts";
import { message } from "../../../core/messages/message.ts";
import type { Choice, Refusal } from "../../../core/refusal.ts";
import { sentence } from "../../../core/verbs/command-text.ts";

export function refusalMessage({ message: text, hint, choices = [], isOffer, excerpt }: Refusal): Message {
  const parts: Part[] = [{ kind: "text", ...(isOffer ? {} : { icon: "stop" }), text: sentence(text) }];
  if (excerpt !== undefined) parts.push({ kind: "code", text: excerpt, isVerbatim: true });
  if (hint !== "") parts.push({ kind: "text", text: sentence(hint) });
  if (choices.length > 0) parts.push(isOffer || choices.length === 1 ? buttons(choices) : menu(choices));
  return message(text, parts);
}

const menu = (choices: readonly Choice[]): Part => ({ kind: "menu", label: "Choose one", choices });

const buttons = (choices: readonly Choice[]): Part => ({
  kind: "buttons",
  buttons: choices.map(({ label, command }) => ({ action: "run-command", label, value: command })),
});
