// The ticket store that the fakes of issue trackers share.

import type { TrackerSettings } from "../../../src/core/config/tracker.ts";
import type { Json } from "../../../src/core/json/json.ts";
import type { FakeSystem, FakeSystemAnswer } from "./fake.ts";

export interface StoredTicket {
  readonly number: number;
  readonly title: string;
  readonly body: Json;
  readonly labels: readonly Json[];
  isClosed: boolean;
}

export interface FakeTracker extends FakeSystem<TrackerSettings> {
  readonly tickets: StoredTicket[];
  /** How many tickets the rate limit allows, and how many the search has indexed. */
  readonly limits: { created: number; indexed: number };
}

export const noTickets = (): Pick<FakeTracker, "tickets" | "limits"> => ({
  tickets: [],
  limits: { created: 500, indexed: 500 },
});

export function storeTicket(tickets: StoredTicket[], given: Omit<StoredTicket, "number" | "isClosed">): StoredTicket {
  const ticket = { ...given, number: tickets.length + 1, isClosed: false };
  tickets.push(ticket);
  return ticket;
}

export function pageOfTickets(tickets: readonly StoredTicket[], query: URLSearchParams): readonly StoredTicket[] {
  const size = Math.min(100, Number(query.get("per_page") ?? 20));
  const page = Number(query.get("page") ?? 1);
  return tickets.slice((page - 1) * size, page * size);
}

export const failedWith = (status: number, says: string): FakeSystemAnswer => ({ status, body: { message: says } });
