// Adds a warning to an answer for each component of the bot that is unavailable.

import { componentCatalog } from "../../../core/components.ts";
import { bold, type Message, type Part, time } from "../../../core/messages/message.ts";
import type { ComponentHealth } from "../../../core/ports/health.ts";
import { sentence } from "../../../core/verbs/command-text.ts";

/** Returns the same message object if all components work. */
export function withOutageWarnings(answer: Message, parts: readonly ComponentHealth[]): Message {
  const away = parts.filter((part) => part.says !== null);
  if (away.length === 0) return answer;
  const summary = away.map((part) => `${part.title} ${componentCatalog[part.kind].state}.`).join(" ");
  return {
    ...answer,
    summary: `${summary} ${answer.summary}`,
    parts: [...away.map(lineOf), { kind: "line" }, ...answer.parts],
  };
}

function lineOf({ kind, title, since, says }: ComponentHealth): Part {
  const text = [bold(title), ` ${componentCatalog[kind].state} since `, time(since), ". ", ...sentence(says ?? "")];
  return { kind: "text", icon: "warn", text };
}
