// Keeps mentions and reminders that waited in the outbox from being sent after their request has stopped waiting.

import { parseRequestId } from "../../core/ids.ts";
import type { Store } from "../../core/ports/store.ts";
import type { OutboxRow } from "../../core/records/outbox.ts";
import { hasExpired } from "../../core/records/request.ts";
import { minuteMs } from "../../core/time/duration.ts";

/** Newer rows are sent without checking their request. */
const freshForMs = minuteMs;

export async function isOutdatedAsk(store: Pick<Store, "requests">, row: OutboxRow, now: number): Promise<boolean> {
  if (now - row.createdAt < freshForMs) return false;
  const [, kind, idText = ""] = /^(ask|remind|tell):([^:]+):/.exec(row.key) ?? [];
  const id = parseRequestId(idText);
  const request = id === null ? null : await store.requests.get(id);
  if (request === null) return false;
  if (hasExpired(request, now)) return true;
  if (kind !== "tell") return request.state !== "pending";

  // In the card's thread, only a message about the end itself is still true then.
  return row.to.thread !== null && row.createdAt < (request.endedAt ?? 0);
}
