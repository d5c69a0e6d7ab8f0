// Keeps mentions and reminders that waited in the outbox from being sent after their request has expired.

import { parseRequestId } from "../../core/ids.ts";
import type { Store } from "../../core/ports/store.ts";
import type { OutboxRow } from "../../core/records/outbox.ts";
import { hasExpired } from "../../core/records/request.ts";
import { minuteMs } from "../../core/time/duration.ts";

/** Newer rows are sent without checking their request. */
const freshForMs = minuteMs;

export async function isOutdatedAsk(store: Pick<Store, "requests">, row: OutboxRow, now: number): Promise<boolean> {
  if (now - row.createdAt < freshForMs) return false;
  const id = parseRequestId(/^(?:ask|remind|tell):([^:]+):/.exec(row.key)?.[1] ?? "");
  const request = id === null ? null : await store.requests.get(id);
  return request !== null && hasExpired(request, now);
}
