// Finds the people whom a message notifies.

import type { Message } from "./message.ts";

export function mentionedUsers({ parts }: Message): readonly string[] {
  const spans = parts.flatMap((part) => (part.kind === "text" ? part.text : []));
  const userIds = spans.flatMap((span) =>
    typeof span !== "string" && span.kind === "person" && span.isQuiet !== true ? span.userId : [],
  );
  return [...new Set(userIds)];
}
