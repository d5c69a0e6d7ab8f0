// Formats the warning that names who was not notified because Slack could not find them.

export function formatNotNotified(untold: readonly string[]): string {
  return `Not notified, because Slack does not find them: ${untold.join(", ")}. Tell them yourself. The bot's admin sees the cause with “countersign doctor”.`;
}
