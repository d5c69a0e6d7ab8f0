// Maps each icon to its emoji in Slack.
import type { Icon } from "../../../core/messages/message.ts";

export const icons: Readonly<Record<Icon, string>> = {
  ok: "✅",
  wait: "⏳",
  run: "▶️",
  warn: "⚠️",
  stop: "⛔",
  lock: "🔒",
  undo: "↩️",
  info: "ℹ️",
  high: "🔴",
  medium: "🟠",
  low: "🟡",
};
