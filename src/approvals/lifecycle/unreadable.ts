// A request whose secret values don't open with the store's key: what of its life still goes on, and what is said of it.

import type { Request } from "../../core/records/request.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";
import type { LifeEvent } from "./events.ts";

/** These would have somebody approve, or the bot do, what nobody can read. */
const needsReading: ReadonlySet<LifeEvent["kind"]> = new Set(["claim", "replanned", "break-glass", "ring"]);

export function unreadable({ id }: Pick<Request, "id">): Refusal {
  return refuse(
    "request-unreadable",
    `The secret values of ${id} can't be decrypted: the encryption key changed, or the database row is damaged.`,
    `Cancel it, then request the change again: \`/ops cancel ${id}\``,
  );
}

/** Why this can't happen to it, or null: it can be denied, cancelled, and expire. */
export function whyUnreadable(request: Request, event: LifeEvent): Refusal | null {
  if (request.isUnreadable !== true) return null;
  const isApproval = event.kind === "vote" && event.choice === "approve";
  return isApproval || needsReading.has(event.kind) ? unreadable(request) : null;
}
