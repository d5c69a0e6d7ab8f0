// Caches the later pages of MCP answers for ten minutes, so that a growing log does not shift them.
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
    asked: PagedCall,
    pages: readonly T[],
    resultOf: (page: T, place: PagePosition) => CallToolResult,
  ): CallToolResult;
  page(asked: PagedCall, cursor: string): CallToolResult | Refusal;
}

interface CachedPages extends PagedCall {
  readonly results: readonly CallToolResult[];
  readonly bytes: number;
  readonly until: number;
}

export function makePageCache({ clock, newId }: { readonly clock: Clock; readonly newId: () => string }): PageCache {
  const kept = new Map<string, CachedPages>();
  const dropOldest = (room: number, counts: (one: CachedPages) => boolean): void => {
    let used = 0;
    for (const [age, [id, one]] of [...kept].reverse().entries()) {
      used += counts(one) ? one.bytes : 0;
      // The newest stays, or its cursor would never work.
      if (one.until <= clock.now() || (counts(one) && used > room && age > 0)) kept.delete(id);
    }
  };
  return {
    keep(asked, pages, resultOf) {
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
      kept.set(id, { ...asked, results: copied, bytes: 2 * json.length, until: clock.now() + pageCacheTtlMs });
      dropOldest(maxBytesPerOwner, ({ owner }) => owner === asked.owner);
      dropOldest(maxCacheBytes, () => true);
      return first;
    },
    page({ owner, tool, said }, cursor) {
      const [, id = "", number = ""] = /^(\w+)\.(\d+)$/.exec(cursor) ?? [];
      const one = kept.get(id);
      const result = one?.results[Number(number) - 1];
      if (one === undefined || result === undefined || one.owner !== owner || one.until <= clock.now())
        return expiredCursor(tool);
      return one.tool === tool && said.every((digest) => one.said.includes(digest))
        ? result
        : cursorForOtherCall(one.tool);
    },
  };
}

/** Also used for somebody else's cursor, so that it does not reveal that one exists. */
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
