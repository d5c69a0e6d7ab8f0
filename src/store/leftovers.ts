// Finds and prunes the expired rows that retention covers other than requests and audit records, a few at a time.

import { type RawBuilder, sql } from "kysely";
import type { LeftoverReads, OldIncident, PrunableCounts } from "../core/ports/pruning.ts";
import type { Incident } from "../core/records/incident.ts";
import type { Report } from "../core/records/incident-report.ts";
import type { AccountLink } from "../core/records/sign-in.ts";
import type { SlackAnswer } from "../core/records/slack-answer.ts";
import type { Transaction } from "./backend.ts";
import { parseBodies } from "./bodies.ts";
import { countChange } from "./changes.ts";
import { type Database, toStatement } from "./dialect.ts";
import { toSentDigest } from "./digests.ts";
import { incidentReads, prunedCounter } from "./incidents.ts";

// Finds the incidents that retention may delete, and deletes them with all their rows.

/**
 * Merged incidents share a timeline and a report, so none is deleted before all are old enough.
 * An incident is also kept while one of its requests is, since it decides who may see the request.
 */
const oldIncidents = (before: number) => sql`incidents WHERE part_of NOT IN (
  SELECT part_of FROM incidents WHERE finished_at IS NULL OR finished_at >= ${before} OR EXISTS (
    SELECT 1 FROM incident_entries JOIN requests ON requests.id = incident_entries.request
    WHERE incident_entries.incident = incidents.id AND requests.pruned IS NULL))`;

async function pruneIncidents(transaction: Transaction, before: number, limit: number): Promise<number> {
  const { database } = transaction;
  // The limit is low, since each incident can have thousands of rows.
  const { rows } = await sql<{ id: string; number: number; body: string }>`
    SELECT id, number, body FROM ${oldIncidents(before)} ORDER BY number LIMIT ${Math.min(limit, 5)}`.execute(database);
  if (rows.length === 0) return 0;
  const ids = rows.map(({ id }) => id);
  for (const { id } of parseBodies<Incident>(rows).filter(({ isPrivate }) => isPrivate))
    transaction.later({
      sql: `INSERT INTO pruned_private (key)
        SELECT CAST(? AS TEXT) UNION ALL SELECT channel FROM incident_channels WHERE incident = ?`,
      params: [id, id],
    });
  for (const table of [
    "incident_entries",
    "incident_reports",
    "incident_alerts",
    "incident_channels",
    "incident_keys",
  ] as const)
    transaction.later(toStatement(database.deleteFrom(table).where("incident", "in", ids).compile()));
  transaction.later(toStatement(database.deleteFrom("incidents").where("id", "in", ids).compile()), {
    sql: `INSERT INTO counters (name, value) VALUES (?, ?)
      ON CONFLICT (name) DO UPDATE SET value = excluded.value WHERE counters.value < excluded.value`,
    params: [prunedCounter, Number(rows.at(-1)?.number)],
  });
  return rows.length;
}

async function* oldIncidentCopies(database: Database, before: number): AsyncGenerator<OldIncident> {
  const reads = incidentReads({ database });
  const { rows } = await sql<{ id: string }>`SELECT id FROM ${oldIncidents(before)} ORDER BY number`.execute(database);
  for (const { id } of rows) {
    const reports: (Report | null)[] = [];
    for (const { version } of await reads.reports(id)) reports.push(await reads.report(id, version));
    const timeline = await reads.timeline([id], { limit: Number.MAX_SAFE_INTEGER });
    const incident = await reads.get(id);
    // Read last: another replica may have pruned it meanwhile.
    if (incident !== null) yield { id, body: JSON.stringify({ incident, timeline, reports }) };
  }
}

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
        slackAnswers: (await oldSlackAnswers(database, before)).length,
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
    (await dropSlackAnswers(transaction, before, limit)) +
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
  for (let after = ""; old.length < limit;) {
    const quiet = database.selectFrom("digests").selectAll().where("quiet", "=", 1).where("user_id", ">", after);
    const rows = (await quiet.orderBy("user_id").limit(pageSize).execute()).map(toSentDigest);
    const found = rows.filter(({ openedAt, pingedAt }) => Math.max(openedAt, pingedAt) < before);
    old.push(...found.slice(0, limit - old.length).map(({ userId }) => userId));
    after = rows.at(-1)?.userId ?? after;
    if (rows.length < pageSize) break;
  }
  return old;
}

async function dropSlackAnswers({ database }: Transaction, before: number, limit: number): Promise<number> {
  const old = (await oldSlackAnswers(database, before)).slice(0, limit);
  if (old.length > 0) await database.deleteFrom("slack_answers").where("id", "in", old).execute();
  return old.length;
}

/** Returns and undos go by answers of any age, so those about their people and channels stay. */
async function oldSlackAnswers(database: Database, before: number): Promise<readonly string[]> {
  const answers = parseBodies<SlackAnswer>(await database.selectFrom("slack_answers").select("body").execute());
  const old = answers.filter((answer) => answer.at < before && !isKeptForever(answer));
  if (old.length === 0) return [];

  const ofRequests = await sql<{ id: string | null }>`
    SELECT requester AS id FROM requests WHERE pruned IS NULL
    UNION SELECT card_channel FROM requests WHERE pruned IS NULL
    UNION SELECT asked_channel FROM requests WHERE pruned IS NULL`.execute(database);
  const timed = await sql<{ body: string }>`
    SELECT body FROM timed_changes UNION ALL SELECT body FROM timed_edits`.execute(database);

  const named = new Set(ofRequests.rows.map(({ id }) => id));
  const isInUse = (slackId: string): boolean =>
    named.has(slackId) || timed.rows.some(({ body }) => body.includes(`"${slackId}"`));
  return old.filter((answer) => !isInUse(subjectOf(answer))).map(({ id }) => id);
}

/** A deactivation or a refused method must go on counting, and the one row of the groups serves every return. */
function isKeptForever({ id, facts }: SlackAnswer): boolean {
  return facts.kind === "no-member" || facts.kind === "groups" || id.startsWith("method:");
}

/** The id of the person or the channel. */
function subjectOf({ id, facts }: SlackAnswer): string {
  return facts.kind === "channel-id" ? facts.channelId : id.slice(id.indexOf(":") + 1);
}
