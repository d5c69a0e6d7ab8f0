// Formats the warning that names who was not notified because Slack could not find them.

export function formatNotNotified(names: readonly string[]): string {
  return `Not notified, because Slack does not find them: ${names.join(", ")}. Tell them yourself. The bot's admin sees the cause with “countersign doctor”.`;
}
