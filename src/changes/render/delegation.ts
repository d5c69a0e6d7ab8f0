// Renders a delegation as one line of a message.

import { bold, code, type Piece, time } from "../../core/messages/message.ts";
import type { Delegation } from "../../core/records/delegation.ts";

/** Uses plain names, not mentions, so that being listed notifies nobody. */
export function delegationPart({ id, from, to, groups, until, reason }: Delegation): Piece {
  return {
    kind: "text",
    icon: "info",
    text: [
      bold(to.name),
      ` can approve for ${from.name} in ${groups.join(", ")} until `,
      time(until),
      `: “${reason}” (`,
      code(id),
      ")",
    ],
  };
}
