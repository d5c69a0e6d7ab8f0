// Batches lookups of Slack accounts: a few with users.info, many with users.list if that is cheaper.
import type { Json } from "../../core/json/json.ts";
import { at, listAt, textAt } from "../../core/json/json.ts";
import type { Clock } from "../../core/ports/clock.ts";
import type { Api } from "./clients.ts";
import { cursorPages, nextCursor } from "./pages.ts";
import type { RetryingApi } from "./retrying-api.ts";

/** Slack's largest page: docs.slack.dev/reference/methods/users.list */
const pageSize = 999;
/** Slack allows five users.info calls (tier 4) for each users.list page (tier 2). */
const lookupsPerPage = 5;
/** Slack allows some twenty pages a minute, and other callers need some. */
const maxPages = 15;
/** Smaller batches are looked up one by one. */
const minBatch = 25;

export interface UserBatcher {
  /** The account as Slack gives it. Throws Slack's errors. */
  ask(userId: string): Promise<Json>;
}

type PendingLookup = ReadonlyMap<string, PromiseWithResolvers<Json>>;

export interface UserBatcherSettings {
  readonly api: RetryingApi;
  readonly clock: Clock;
  /** Called for every account on a page, with the time of the request. */
  readonly onUser: (userId: string, user: Json, askedAt: number) => void;
}

export function makeUserBatcher({ api, clock, onUser }: UserBatcherSettings): UserBatcher {
  let waiting = new Map<string, PromiseWithResolvers<Json>>();
  /** The number of pages in the whole directory, as far as is known. */
  let directoryPages = 0;

  async function lookUpUser(client: Api, userId: string, answer: PromiseWithResolvers<Json>): Promise<void> {
    try {
      answer.resolve(at(await client.call("users.info", { user: userId }), "user") ?? null);
    } catch (error) {
      answer.reject(error);
    }
  }

  /** Resolves the lookups of the users on the pages, and adds their ids to `found`. */
  async function readPages(batch: PendingLookup, found: Set<string>, max: number): Promise<void> {
    let [page, askedAt] = [0, 0];
    const pages = cursorPages((paging) => {
      askedAt = clock.now();
      return api.call("users.list", { limit: pageSize, ...paging });
    }, max);
    for await (const answer of pages) {
      for (const user of listAt(answer, "members")) {
        const userId = textAt(user, "id");
        onUser(userId, user, askedAt);
        if (batch.has(userId)) found.add(userId);
        batch.get(userId)?.resolve(user);
      }
      page += 1;
      directoryPages = Math.max(directoryPages, nextCursor(answer) === "" ? page : page + 1);
      if (found.size >= batch.size) return;
    }
  }

  async function lookUpBatch(batch: PendingLookup): Promise<void> {
    const max = batch.size < minBatch ? 0 : Math.min(maxPages, Math.floor(batch.size / lookupsPerPage));
    const found = new Set<string>();
    // If a page fails, the remaining users are looked up one by one, and each lookup fails separately.
    if (directoryPages <= max) await readPages(batch, found, max).catch(() => undefined);
    const client = batch.size < minBatch ? api : api.bulk;
    await Promise.all(
      [...batch].map(([userId, answer]) => (found.has(userId) ? null : lookUpUser(client, userId, answer))),
    );
  }

  return {
    ask: (userId) => {
      const pending = waiting.get(userId);
      if (pending !== undefined) return pending.promise;
      const answer = Promise.withResolvers<Json>();
      if (waiting.size === 0)
        // The lookups for a whole group all arrive in one turn of the event loop.
        setImmediate(() => {
          const batch = waiting;
          waiting = new Map();
          void lookUpBatch(batch);
        });
      waiting.set(userId, answer);
      return answer.promise;
    },
  };
}
