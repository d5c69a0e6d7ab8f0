// Adds a warning to an answer for each component of the bot that is unavailable.

import { bold, type Message, message, type Part, time } from "../../../core/messages/message.ts";
import { partList } from "../../../core/parts.ts";
import type { PartHealth } from "../../../core/ports/health.ts";
import { sentence } from "../../../core/verbs/command-text.ts";

/** Returns the same message object if all components work. */
export function withAway(answer: Message, parts: readonly PartHealth[]): Message {
  const away = parts.filter((part) => part.says !== null);
  if (away.length === 0) return answer;
  const summary = away.map((part) => `${part.title} ${partList[part.kind].state}.`).join(" ");
  return message(
    `${summary} ${answer.summary}`,
    [...away.map(lineOf), { kind: "line" }, ...answer.parts],
    answer.attachments,
  );
}

function lineOf({ kind, title, since, says }: PartHealth): Part {
  const text = [bold(title), ` ${partList[kind].state} since `, time(since), ". ", ...sentence(says ?? "")];
  return { kind: "text", icon: "warn", text };
}
