// Keeps mentions and reminders that waited in the outbox from being sent after their request has expired.

import { parseRequestId } from "../../core/ids.ts";
import type { Clock } from "../../core/ports/clock.ts";
import type { OutboxReads, Store } from "../../core/ports/store.ts";
import type { OutboxRow } from "../../core/records/outbox.ts";
import { hasExpired } from "../../core/records/request.ts";
import { minuteMs } from "../../core/time/duration.ts";

/** Younger rows are sent without a look at their request. */
const freshForMs = minuteMs;

export function dueWithoutOutdatedAsks(store: Pick<Store, "outbox" | "requests">, clock: Clock): OutboxReads["due"] {
  const isOutdated = async ({ key, createdAt }: OutboxRow): Promise<boolean> => {
    const id = parseRequestId(/^(?:ask|remind|tell):([^:]+):/.exec(key)?.[1] ?? "");
    const request = id === null || clock.now() - createdAt < freshForMs ? null : await store.requests.get(id);
    return request !== null && hasExpired(request, clock.now());
  };
  return async (...asked) => {
    for (;;) {
      const rows = await store.outbox.due(...asked);
      const outdated = await Promise.all(rows.map(isOutdated));
      if (!outdated.includes(true)) return rows;
      for (const { id } of rows.filter((_, index) => outdated[index]))
        await store.outbox.markDropped(id, "request_expired");
    }
  };
}
