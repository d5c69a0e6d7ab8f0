// Renders a refusal as a message, with its hint and its choices.

import { type Choice, detailOf, isOffer, type Refusal } from "../refusal.ts";
import type { Message, Part, Text } from "./message.ts";
import { code, message } from "./message.ts";

export function refusalMessage(refusal: Refusal): Message {
  const { message: text, hint, choices = [] } = refusal;
  const excerpt = detailOf(refusal, "excerpt")?.text;
  const parts: Part[] = [{ kind: "text", ...(isOffer(refusal) ? {} : { icon: "stop" }), text: withCode(text) }];
  if (excerpt !== undefined) parts.push({ kind: "code", text: excerpt, isVerbatim: true });
  if (hint !== "") parts.push({ kind: "text", text: withCode(hint) });
  if (choices.length > 0) parts.push(isOffer(refusal) || choices.length === 1 ? buttons(choices) : menu(choices));
  return message(text, parts);
}

/** The commands have their prefix by now: the configured slash command, or `!` in a thread. */
const withCode = (text: string): Text =>
  text.split(/`((?:\/[a-z0-9_-]+ |![a-z])[^`\n]*)`/u).map((piece, index) => (index % 2 === 0 ? piece : code(piece)));

const menu = (choices: readonly Choice[]): Part => ({ kind: "menu", label: "Choose one", choices });

const buttons = (choices: readonly Choice[]): Part => ({
  kind: "buttons",
  buttons: choices.map(({ label, command }) => ({ action: "run-command", label, value: command })),
});
