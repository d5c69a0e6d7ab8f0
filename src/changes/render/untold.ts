// Whom an alarm did not reach, since Slack has nobody of that name.

export function untoldWords(untold: readonly string[]): string {
  return `Not notified, because Slack does not find them: ${untold.join(", ")}. Tell them yourself. The bot's admin sees the cause with “countersign doctor”.`;
}
