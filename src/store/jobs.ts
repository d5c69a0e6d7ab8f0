// Stores jobs, one row per id: what is due when, and which process has claimed it.
import type { RequestId } from "../core/ids.ts";
import type { Claim, Job, JobKind, JobReads, JobRetry, QueuedJob } from "../core/ports/store.ts";
import type { Transaction } from "./backend.ts";
import { type Database, paddedList, toStatement } from "./dialect.ts";
import type { JobTableRow } from "./tables.ts";

// The three statements that every job needs are plain SQL: building them each time took a fifth of a job's time.

export function putJob(transaction: Transaction, { id, kind, request, dueAt, targets }: Job): void {
  transaction.wrote.jobs += 1;
  transaction.later({
    sql: `INSERT INTO jobs (id, kind, request, due_at, since, targets, failures, claimed_by, claimed_until)
      VALUES (?, ?, ?, ?, ?, ?, 0, NULL, 0)
      ON CONFLICT (id) DO UPDATE SET due_at = excluded.due_at WHERE jobs.due_at > excluded.due_at`,
    params: [id, kind, request, dueAt, dueAt, targets === undefined ? null : JSON.stringify(targets)],
    writes: `jobs/${id}`,
  });
}

export function claimJobs(
  transaction: Transaction,
  ids: readonly string[],
  claim: Claim & { readonly now: number },
): void {
  if (ids.length === 0) return;
  const { places, params } = paddedList(ids);
  transaction.later({
    sql: `UPDATE jobs SET claimed_by = ?, claimed_until = ?
      WHERE id IN ${places} AND due_at <= ? AND (claimed_by IS NULL OR claimed_by = ? OR claimed_until <= ?)`,
    params: [claim.by, claim.until, ...params, claim.now, claim.by, claim.now],
  });
}

export async function renewJobs(
  transaction: Transaction,
  ids: readonly string[],
  claim: Claim,
): Promise<readonly string[]> {
  if (ids.length === 0) return [];
  const { database } = transaction;
  const change = database
    .updateTable("jobs")
    .set({ claimed_until: claim.until })
    .where("id", "in", ids)
    .where("claimed_by", "=", claim.by);
  transaction.later(toStatement(change.compile()));
  const claimedQuery = database
    .selectFrom("jobs")
    .select("id")
    .where("id", "in", ids)
    .where("claimed_by", "=", claim.by);
  return (await claimedQuery.execute()).map(({ id }) => id);
}

export function endJobs(transaction: Transaction, ids: readonly string[], by: string): void {
  if (ids.length === 0) return;
  const { places, params } = paddedList(ids);
  transaction.later({ sql: `DELETE FROM jobs WHERE id IN ${places} AND claimed_by = ?`, params: [...params, by] });
}

/** Deletes by ranges of the primary key, since `request` has no index. A semicolon is the character after the colon. */
export function dropJobs(transaction: Transaction, request: RequestId, kinds: readonly JobKind[]): void {
  if (kinds.length === 0) return;
  transaction.later({
    sql: `DELETE FROM jobs WHERE claimed_by IS NULL AND (${kinds.map(() => "(id > ? AND id < ?)").join(" OR ")})`,
    params: kinds.flatMap((kind) => [`${kind}:${request}:`, `${kind}:${request};`]),
    writes: "jobs",
  });
}

export function postponeJob(
  transaction: Transaction,
  id: string,
  { by, again }: { readonly by: string; readonly again: JobRetry },
): void {
  const change = transaction.database
    .updateTable("jobs")
    .set({ due_at: again.at, failures: again.failures, claimed_by: null, claimed_until: 0 })
    .where("id", "=", id)
    .where("claimed_by", "=", by);
  transaction.wrote.jobs += 1;
  transaction.later(toStatement(change.compile()));
}

export function releaseJobs(transaction: Transaction): void {
  const change = transaction.database
    .updateTable("jobs")
    .set({ claimed_by: null, claimed_until: 0 })
    .where("claimed_by", "is not", null);
  transaction.later(toStatement(change.compile()));
}

export function jobReads(database: Database): JobReads {
  return {
    async due(now, limit) {
      const rows = await database
        .selectFrom("jobs")
        .selectAll()
        .where("due_at", "<=", now)
        .orderBy("due_at")
        .orderBy("id")
        .limit(limit)
        .execute();
      return rows.map(toJob);
    },
    async listDue({ kinds, by, limit }) {
      const rows = await database
        .selectFrom("jobs")
        .selectAll()
        .where("kind", "in", kinds)
        .where("due_at", "<=", by)
        .orderBy("due_at")
        .orderBy("id")
        .limit(limit)
        .execute();
      return rows.map(toQueuedJob);
    },
    async claimed(ids, { by, until }) {
      if (ids.length === 0) return [];
      const claimedQuery = database.selectFrom("jobs").selectAll().where("id", "in", ids).where("claimed_by", "=", by);
      return (await claimedQuery.where("claimed_until", "=", until).execute()).map(toQueuedJob);
    },
    async next() {
      const row = await database
        .selectFrom("jobs")
        .select(({ fn }) => fn.min("due_at").as("next"))
        .executeTakeFirstOrThrow();
      return row.next;
    },
    async counts(now) {
      const countQuery = database.selectFrom("jobs").select(({ fn }) => fn.countAll<number>().as("count"));
      const [all, due] = [
        await countQuery.executeTakeFirstOrThrow(),
        await countQuery
          .where("due_at", "<=", now)
          .where(({ eb, or }) => or([eb("claimed_by", "is", null), eb("claimed_until", "<=", now)]))
          .executeTakeFirstOrThrow(),
      ];
      return { all: Number(all.count), due: Number(due.count) };
    },
  };
}

function toJob(row: JobTableRow): Job {
  const targets = row.targets === null ? {} : { targets: JSON.parse(row.targets) as readonly string[] };
  return { id: row.id, kind: row.kind as JobKind, request: row.request as RequestId, dueAt: row.due_at, ...targets };
}

function toQueuedJob(row: JobTableRow): QueuedJob {
  const claim = row.claimed_by === null ? null : { by: row.claimed_by, until: row.claimed_until };
  return { ...toJob(row), since: row.since, failures: row.failures, claim };
}
