// Finds and prunes the expired rows that retention covers other than requests and audit records, a few at a time.

import { type RawBuilder, sql } from "kysely";
import type { LeftoverReads, PrunableCounts } from "../core/ports/pruning.ts";
import type { AccountLink } from "../core/records/sign-in.ts";
import type { Transaction } from "./backend.ts";
import { countChange } from "./changes.ts";
import { type Database, toStatement } from "./dialect.ts";
import { toSentDigest } from "./digests.ts";
import { oldIncidentCopies, oldIncidents, pruneIncidents } from "./pruned-incidents.ts";

const endedLinks = (before: number) => sql`ended_at IS NOT NULL AND ended_at < ${before} AND pruned = 0`;

const endedDelegations = (before: number) => sql`until < ${before} OR (ended_at IS NOT NULL AND ended_at < ${before})`;

const unsent = (before: number) => sql`dropped IS NOT NULL AND created_at < ${before}`;

/** The row of a request's card is kept as long as the request is stored. */
const oldSent = (before: number) => sql`sent_at < ${before} AND NOT EXISTS (
  SELECT 1 FROM requests WHERE requests.card_channel = sent.channel AND requests.card_ts = sent.ts)`;

const pageSize = 500;

export function leftoverReads(database: Database): LeftoverReads {
  const count = async (from: RawBuilder<unknown>): Promise<number> => {
    const { rows } = await sql<{ count: number }>`SELECT COUNT(*) AS count FROM ${from}`.execute(database);
    return Number(rows[0]?.count ?? 0);
  };
  return {
    incidents: (before) => oldIncidentCopies(database, before),
    async count(before): Promise<PrunableCounts> {
      return {
        links: await count(sql`links WHERE ${endedLinks(before)}`),
        delegations: await count(sql`delegations WHERE ${endedDelegations(before)}`),
        digests: (await oldDigests(database, before, Number.MAX_SAFE_INTEGER)).length,
        unsent: await count(sql`outbox WHERE ${unsent(before)}`),
        sent: await count(sql`sent WHERE ${oldSent(before)}`),
        incidents: await count(oldIncidents(before)),
      };
    },
  };
}

/** Prunes at most `limit` rows of each kind. Returns the total, so 0 means that none is left. */
export async function pruneLeftovers(transaction: Transaction, before: number, limit: number): Promise<number> {
  const { database } = transaction;
  const remove = async (statement: RawBuilder<unknown>): Promise<number> =>
    Number((await statement.execute(database)).numAffectedRows ?? 0);
  const delegations = await remove(
    sql`DELETE FROM delegations WHERE id IN (SELECT id FROM delegations WHERE ${endedDelegations(before)} LIMIT ${limit})`,
  );
  transaction.wrote.delegations += delegations;
  return (
    delegations +
    (await pruneIncidents(transaction, before, limit)) +
    (await clearLinkClaims(transaction, before, limit)) +
    (await dropDigests(transaction, before, limit)) +
    (await remove(sql`DELETE FROM outbox WHERE id IN (SELECT id FROM outbox WHERE ${unsent(before)} LIMIT ${limit})`)) +
    (await remove(
      sql`DELETE FROM sent WHERE key IN (SELECT key FROM sent WHERE ${oldSent(before)} ORDER BY sent_at LIMIT ${limit})`,
    ))
  );
}

/** Deletes the provider's claims and groups. The link between account and subject is kept forever. */
async function clearLinkClaims(transaction: Transaction, before: number, limit: number): Promise<number> {
  const { database } = transaction;
  const { rows } = await sql<{ body: string }>`
    SELECT body FROM links WHERE ${endedLinks(before)} LIMIT ${limit}`.execute(database);
  for (const { body } of rows) {
    const link = JSON.parse(body) as AccountLink;
    const revision = link.revision + 1;
    const prunedLink = { ...link, link: { ...link.link, claims: {}, groups: [] }, revision } satisfies AccountLink;
    const columns = { body: JSON.stringify(prunedLink), revision, pruned: 1 };
    const change = database.updateTable("links").set(columns).where("id", "=", link.id);
    transaction.later(toStatement(change.where("revision", "=", link.revision).compile(), 1));
  }
  if (rows.length > 0) countChange(transaction, "links");
  return rows.length;
}

async function dropDigests(transaction: Transaction, before: number, limit: number): Promise<number> {
  const old = await oldDigests(transaction.database, before, limit);
  if (old.length > 0) await transaction.database.deleteFrom("digests").where("user_id", "in", old).execute();
  for (const userId of old) transaction.rows.set("digests", userId, null);
  return old.length;
}

/** Digests of people who have had nothing waiting since `before`. There is one row per person, so all are scanned. */
async function oldDigests(database: Database, before: number, limit: number): Promise<readonly string[]> {
  const old: string[] = [];
  for (let after = ""; old.length < limit; ) {
    const quiet = database.selectFrom("digests").selectAll().where("quiet", "=", 1).where("user_id", ">", after);
    const rows = (await quiet.orderBy("user_id").limit(pageSize).execute()).map(toSentDigest);
    const found = rows.filter(({ openedAt, pingedAt }) => Math.max(openedAt, pingedAt) < before);
    old.push(...found.slice(0, limit - old.length).map(({ userId }) => userId));
    after = rows.at(-1)?.userId ?? after;
    if (rows.length < pageSize) break;
  }
  return old;
}
