// Renders the messages to the admins about components that went down or recovered.
import { componentCatalog } from "../../core/components.ts";
import { bold, type Message, message, type Part, time } from "../../core/messages/message.ts";
import type { ComponentHealth } from "../../core/ports/health.ts";
import { sentence } from "../../core/verbs/command-text.ts";
import type { OutageEnd } from "./outages.ts";

const formatTitles = (parts: readonly { readonly title: string }[]): string =>
  parts.map(({ title }) => title).join(", ");

export function outageMessage(parts: readonly ComponentHealth[]): Message {
  return message(`Not working: ${formatTitles(parts)}.`, parts.map(renderOutage));
}

function renderOutage({ kind, title, since, problem }: ComponentHealth): Part {
  const { state, alert } = componentCatalog[kind];
  const text = [bold(title), ` ${state} since `, time(since), ". ", ...sentence(problem ?? ""), ` Runbook: ${alert}`];
  return { kind: "text", icon: "warn", text };
}

export function outageEndMessage(ends: readonly OutageEnd[]): Message {
  const recovered = ends.filter(({ until }) => until !== null);
  const removed = ends.filter(({ until }) => until === null);

  const summary: string[] = [];
  if (recovered.length > 0) summary.push(`Working again: ${formatTitles(recovered)}.`);
  if (removed.length > 0) summary.push(`Removed from the configuration: ${formatTitles(removed)}.`);
  return message(summary.join(" "), ends.map(renderEnd));
}

function renderEnd({ title, since, until }: OutageEnd): Part {
  if (until === null)
    return {
      kind: "text",
      text: [bold(title), ": removed from the configuration. It was down from ", time(since), "."],
    };

  const text = [bold(title), ": working again. It was down from ", time(since), " to ", time(until), "."];
  return { kind: "text", icon: "ok", text };
}
