// Caches the later pages of MCP answers for ten minutes, so that a growing log does not shift them.
// They stay in the memory of one replica, because logs don't belong in the database.
import type { CallToolResult } from "@modelcontextprotocol/server";
import type { Clock } from "../../../core/ports/clock.ts";
import { type Refusal, refuse } from "../../../core/refusal.ts";
import { minuteMs } from "../../../core/time/duration.ts";
import { maxAnswerPages, type PagePosition } from "./pages.ts";

export const pageCacheTtlMs = 600_000;
const maxCacheBytes = 32_000_000;
/** This keeps one agent's loop from evicting the pages of others. */
const maxBytesPerOwner = 8_000_000;

/** The owner of an answer, and the call that produced it. */
export interface PagedCall {
  /** The person and the client. */
  readonly owner: string;
  readonly tool: string;
  /** A digest of each argument. A call for a further page may repeat them or leave them out. */
  readonly said: readonly string[];
}

export interface PageCache {
  /** Caches the pages and returns the first. */
  keep<T>(
    call: PagedCall,
    pages: readonly T[],
    resultOf: (page: T, place: PagePosition) => CallToolResult,
  ): CallToolResult;
  page(call: PagedCall, cursor: string): CallToolResult | Refusal;
}

interface CachedPages extends PagedCall {
  readonly results: readonly CallToolResult[];
  readonly bytes: number;
  readonly until: number;
}

export function makePageCache({ clock, newId }: { readonly clock: Clock; readonly newId: () => string }): PageCache {
  const cache = new Map<string, CachedPages>();
  const dropOldest = (maxBytes: number, isCounted: (entry: CachedPages) => boolean): void => {
    let used = 0;
    for (const [age, [id, entry]] of [...cache].reverse().entries()) {
      used += isCounted(entry) ? entry.bytes : 0;
      // The newest entry is never evicted for size, or its cursor would never work.
      if (entry.until <= clock.now() || (isCounted(entry) && used > maxBytes && age > 0)) cache.delete(id);
    }
  };
  return {
    keep(call, pages, resultOf) {
      const id = newId();
      const shown = pages.slice(0, maxAnswerPages);
      const results = shown.map((page, index) => {
        const nextCursor = index + 1 < shown.length ? `${id}.${index + 2}` : null;
        return resultOf(page, { page: index + 1, pages: pages.length, nextCursor });
      });
      const [first] = results;
      if (first === undefined) throw new Error("an answer has at least one page");
      if (results.length === 1) return first;
      const json = JSON.stringify(results);
      // Copy the text, because a slice would keep the whole text in memory without being counted.
      const copied: readonly CallToolResult[] = JSON.parse(json);
      cache.set(id, { ...call, results: copied, bytes: 2 * json.length, until: clock.now() + pageCacheTtlMs });
      dropOldest(maxBytesPerOwner, ({ owner }) => owner === call.owner);
      dropOldest(maxCacheBytes, () => true);
      return first;
    },
    page({ owner, tool, said }, cursor) {
      const [, id = "", number = ""] = /^(\w+)\.(\d+)$/.exec(cursor) ?? [];
      const entry = cache.get(id);
      const result = entry?.results[Number(number) - 1];
      if (entry === undefined || result === undefined || entry.owner !== owner || entry.until <= clock.now())
        return expiredCursor(tool);
      return entry.tool === tool && said.every((digest) => entry.said.includes(digest))
        ? result
        : cursorForOtherCall(entry.tool);
    },
  };
}

/** This is also the answer to somebody else's cursor, so as not to reveal that the cursor exists. */
function expiredCursor(tool: string): Refusal {
  return refuse(
    "bad-argument",
    `This cursor is unknown or has expired. Pages are kept for ${pageCacheTtlMs / minuteMs} minutes, on one replica, until it restarts.`,
    `Call ${tool} again without cursor. If it happens again, ask for less, so that the answer fits on one page.`,
  );
}

function cursorForOtherCall(tool: string): Refusal {
  return refuse(
    "bad-argument",
    `This cursor belongs to another call of ${tool}.`,
    `Call ${tool} with the same arguments as for the first page, or leave cursor out for a new answer.`,
  );
}
