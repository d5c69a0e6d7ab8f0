// Refuses the lifecycle events that are unsafe for a request whose plan can't be decrypted.

import type { Request } from "../../core/records/request.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";
import type { LifecycleEvent } from "./events.ts";

/** These events would let a person approve, or the bot do, something that nobody can read. */
const unsafeEvents: ReadonlySet<LifecycleEvent["kind"]> = new Set(["claim", "replanned", "break-glass", "ring"]);

export function unreadableRequestRefusal({ id }: Pick<Request, "id">): Refusal {
  return refuse(
    "request-unreadable",
    `The plan of ${id} can't be decrypted: the encryption key changed, or the database row is damaged.`,
    `Cancel it, then request the change again: \`/ops cancel ${id}\``,
  );
}

/** Returns a refusal or null. Such a request can still be denied or cancelled, and can expire. */
export function checkReadable(request: Request, event: LifecycleEvent): Refusal | null {
  if (request.isUnreadable !== true) return null;
  const isApproval = event.kind === "vote" && event.choice === "approve";
  return isApproval || unsafeEvents.has(event.kind) ? unreadableRequestRefusal(request) : null;
}
