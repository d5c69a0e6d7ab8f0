// Builds a message of one line, with optional buttons.
import type { Button, Icon, Message, Piece, Text } from "./message.ts";
import { message } from "./message.ts";
import { plainText } from "./plain-text.ts";

export const buttonRow = (buttons: readonly Button[]): readonly Piece[] =>
  buttons.length === 0 ? [] : [{ kind: "buttons", buttons }];

export function notice(icon: Icon, text: Text, buttons: readonly Button[] = []): Message {
  return message(plainText(text), [{ kind: "text", icon, text }, ...buttonRow(buttons)]);
}
