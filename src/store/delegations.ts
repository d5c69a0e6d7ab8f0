// Stores delegations. Each is created once and ended once.

import type { DelegationId } from "../core/ids.ts";
import type { DelegationReads } from "../core/ports/store.ts";
import type { Delegation } from "../core/records/delegation.ts";
import type { Transaction } from "./backend.ts";
import { type Database, toStatement } from "./dialect.ts";
import type { Tables } from "./tables.ts";

export function insertDelegation(transaction: Transaction, delegation: Delegation): void {
  const { endedAt, ...body } = delegation;
  const insert = transaction.database.insertInto("delegations").values({
    id: delegation.id,
    from_user: delegation.from.userId,
    to_user: delegation.to.userId,
    until: delegation.until,
    ended_at: endedAt,
    body: JSON.stringify(body),
  });
  transaction.later(toStatement(insert.compile(), 1));
  transaction.wrote.delegations += 1;
}

/** True if this call ended it; false if it had expired, was already ended, or never existed. */
export async function endDelegation(transaction: Transaction, id: DelegationId, at: number): Promise<boolean> {
  transaction.wrote.delegations += 1;
  const ended = await transaction.database
    .updateTable("delegations")
    .set({ ended_at: at })
    .where("id", "=", id)
    .where("ended_at", "is", null)
    .where("until", ">", at)
    .executeTakeFirst();
  return ended.numUpdatedRows === 1n;
}

export interface CachedDelegations extends DelegationReads {
  /** Clears the cache. Call it after each commit that touched delegations, before anybody learns of the commit. */
  forget(): void;
}

/** Other processes' commits are seen after this time at the latest, and this process's at once. */
const cacheMs = 1_000;

/** Caches briefly, since every lookup of a person reads delegations. A failed query is not cached. */
export function cachedDelegations(database: Database): CachedDelegations {
  let cached: { readonly answer: Promise<readonly Delegation[]>; readonly at: number } | null = null;
  const load = (at: number): Promise<readonly Delegation[]> => {
    const entry = { answer: readActive(database, at), at };
    cached = entry;
    entry.answer.catch(() => {
      if (cached === entry) cached = null;
    });
    return entry.answer;
  };
  return {
    async inForce(now) {
      // The age counts from the query. A query for an earlier time than the cached one is run again.
      const isFresh = cached !== null && now >= cached.at && now - cached.at < cacheMs;
      const all = await (cached !== null && isFresh ? cached.answer : load(now));
      return all.filter((entry) => entry.madeAt <= now && entry.until > now);
    },
    forget() {
      cached = null;
    },
  };
}

async function readActive(database: Database, now: number): Promise<readonly Delegation[]> {
  const rows = await database
    .selectFrom("delegations")
    .selectAll()
    .where("ended_at", "is", null)
    .where("until", ">", now)
    .orderBy("until")
    .orderBy("id")
    .execute();
  return rows.map(toDelegation);
}

function toDelegation(row: Tables["delegations"]): Delegation {
  return { ...(JSON.parse(row.body) as Omit<Delegation, "endedAt">), endedAt: row.ended_at };
}
