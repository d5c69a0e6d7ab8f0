// Accounts of Slack's directory, asked for at once by those who need them: a few one by one, many by whole pages where that is less.
import type { Json } from "../../core/json/json.ts";
import { at, listAt, textAt } from "../../core/json/json.ts";
import type { Clock } from "../../core/ports/clock.ts";
import type { Api } from "./clients.ts";
import type { PatientApi } from "./patient-api.ts";

/** As many as Slack gives at once: docs.slack.dev/reference/methods/users.list */
const pageSize = 999;
/** Slack takes five questions about one account for each page of all: tier 4 and tier 2. */
const worthOfPage = 5;
/** Slack takes some twenty pages a minute, and others need some. */
const pagesMost = 15;
/** So few are no burden. */
const fewest = 25;

export interface ManyUsers {
  /** The account as Slack gives it. Throws Slack's errors. */
  ask(userId: string): Promise<Json>;
}

type Waiting = ReadonlyMap<string, PromiseWithResolvers<Json>>;

export interface ManyUsersSettings {
  readonly api: PatientApi;
  readonly clock: Clock;
  /** Hears of every account that came along, and when it was asked for. */
  readonly learnt: (userId: string, user: Json, askedAt: number) => void;
}

export function manyUsers({ api, clock, learnt }: ManyUsersSettings): ManyUsers {
  let waiting = new Map<string, PromiseWithResolvers<Json>>();
  /** How many pages all accounts are, as far as was read. */
  let pagesOfAll = 0;

  async function askOne(by: Api, userId: string, answer: PromiseWithResolvers<Json>): Promise<void> {
    try {
      answer.resolve(at(await by.call("users.info", { user: userId }), "user") ?? null);
    } catch (error) {
      answer.reject(error);
    }
  }

  /** Answers those who are on the pages, and says so in `found`. */
  async function readPages(asked: Waiting, found: Set<string>, most: number): Promise<void> {
    let cursor = "";
    for (let page = 1; page <= most && found.size < asked.size; page += 1) {
      const askedAt = clock.now();
      const answer = await api.call("users.list", { limit: pageSize, ...(cursor === "" ? {} : { cursor }) });
      for (const user of listAt(answer, "members")) {
        const userId = textAt(user, "id");
        learnt(userId, user, askedAt);
        if (asked.has(userId)) found.add(userId);
        asked.get(userId)?.resolve(user);
      }
      cursor = textAt(answer, "response_metadata", "next_cursor");
      pagesOfAll = Math.max(pagesOfAll, cursor === "" ? page : page + 1);
      if (cursor === "") return;
    }
  }

  async function askAll(asked: Waiting): Promise<void> {
    const most = asked.size < fewest ? 0 : Math.min(pagesMost, Math.floor(asked.size / worthOfPage));
    const found = new Set<string>();
    // Where pages fail, the rest is asked for one by one, and fails by itself.
    if (pagesOfAll <= most) await readPages(asked, found, most).catch(() => undefined);
    const by = asked.size < fewest ? api : api.ofMany;
    await Promise.all([...asked].map(([userId, answer]) => (found.has(userId) ? null : askOne(by, userId, answer))));
  }

  return {
    ask: (userId) => {
      const known = waiting.get(userId);
      if (known !== undefined) return known.promise;
      const answer = Promise.withResolvers<Json>();
      if (waiting.size === 0)
        // Whoever needs a whole group asks for all of it in one turn of the loop.
        setImmediate(() => {
          const asked = waiting;
          waiting = new Map();
          void askAll(asked);
        });
      waiting.set(userId, answer);
      return answer.promise;
    },
  };
}
