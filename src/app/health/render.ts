// Renders one message to the admins that lists the components that went down or recovered.

import { componentCatalog } from "../../core/components.ts";
import { bold, type Message, message, type Part, time } from "../../core/messages/message.ts";
import { sentence } from "../../core/verbs/command-text.ts";
import type { HealthEvent } from "./transitions.ts";

export function healthMessage(news: readonly HealthEvent[]): Message {
  const named = (kind: HealthEvent["kind"]): string =>
    news
      .filter((one) => one.kind === kind)
      .map((one) => one.part.title)
      .join(", ");
  const [away, back] = [named("away"), named("back")];
  const summary = [
    ...(away === "" ? [] : [`Not working: ${away}.`]),
    ...(back === "" ? [] : [`Working again: ${back}.`]),
  ].join(" ");
  return message(summary, news.map(partOf));
}

function partOf(news: HealthEvent): Part {
  const title = bold(news.part.title);
  const { state, alert } = componentCatalog[news.part.kind];
  if (news.kind === "away") {
    const runbook = ` Runbook: ${alert}`;
    return {
      kind: "text",
      icon: "warn",
      text: [title, ` ${state} since `, time(news.since), ". ", ...sentence(news.says), runbook],
    };
  }
  const text = [title, ": working again. It was down from ", time(news.since), " to ", time(news.until), "."];
  return { kind: "text", icon: "ok", text };
}
