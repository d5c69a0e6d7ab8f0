// Implements the `Store` port on a backend's reads and transactions, with the same queries for SQLite and PostgreSQL.

import { free } from "../core/free-buffer.ts";
import type { RequestId } from "../core/ids.ts";
import type { Clock } from "../core/ports/clock.ts";
import type { Job, Store, Tx } from "../core/ports/store.ts";
import type { OutboxMessage } from "../core/records/outbox.ts";
import type { Request } from "../core/records/request.ts";
import { append, auditReads, type HashRecord, prune } from "./audit.ts";
import type { ReadSource, Transaction, WriteContext, Writes } from "./backend.ts";
import { readChanges } from "./changes.ts";
import { cachedDelegations, endDelegation, insertDelegation } from "./delegations.ts";
import { digestReads, putDigest, readDigestsIn } from "./digests.ts";
import { gatherReads, readEach } from "./gather-reads.ts";
import { incidentOperations, incidentReads } from "./incidents.ts";
import { claimJobs, dropJobs, endJobs, jobReads, postponeJob, putJob, releaseJobs, renewJobs } from "./jobs.ts";
import { leftoverReads, pruneLeftovers } from "./leftovers.ts";
import { createOutboxStore, dropEdits, putMessages, sentReader } from "./outbox.ts";
import { pruneRequest } from "./pruned-requests.ts";
import { tableReads, tableWrites } from "./queries.ts";
import { readRequestIn, requestReader } from "./read-request.ts";
import { insertRequest, replaceRequest, requestSearches } from "./requests.ts";
import { markCleanUpTimer } from "./seen.ts";
import { readSettingIn, settingReader, writeSetting } from "./settings.ts";
import { eraseUnneededPlans } from "./unneeded-plans.ts";

interface CommittedWrites {
  readonly audit: number;
  readonly jobs: number;
  readonly outbox: number;
  /** The jobs that were put, so that they can be started or queued without reading them again. */
  readonly put: readonly Job[];
  readonly messages: readonly OutboxMessage[];
}

export interface StoreOptions {
  readonly clock: Clock;
  /** `hashRecord` of `audit/chain.ts`. It is passed in because the two folders do not import each other. */
  readonly seal: HashRecord;
  /** Called after each commit that wrote any of these, so that nobody needs to poll. Must not throw. */
  readonly committed?: (wrote: CommittedWrites) => void;
  /** Called before anything is written to an audit log that lost records which this process saw. Must not throw. */
  readonly wentBack?: (loss: AuditLoss) => void;
}

/** Lost audit records: a lagging standby took over, or a backup was restored under the running process. */
export interface AuditLoss {
  readonly why: string;
  /** How many records the log holds now. */
  readonly size: number;
}

export interface Backend extends ReadSource {
  readonly writer: Writes;
  /** No other process can have it open. */
  readonly exclusive: boolean;
  /** See `Store.overwrite`. */
  overwrite(): Promise<void>;
  /** Called after pending transactions have ended. */
  close(): Promise<void>;
}

/** This process's own state for one transaction. */
interface TxContext extends WriteContext {
  /** Collects the stored jobs until the commit. */
  readonly put: Job[];
  /** Collects the Slack messages, which are stored together after the work. */
  readonly messages: OutboxMessage[];
}

export function createStore(backend: Backend, options: StoreOptions): Store {
  const { writer, database, sealer, exclusive } = backend;
  const holder = Buffer.from(sealer.random(9)).toString("base64url");
  const delegations = cachedDelegations(database);
  const isMarkCleanUpDue = markCleanUpTimer(options.clock);
  const byKey = exclusive ? readEach : gatherReads;
  return {
    ...tableReads(backend, options.clock, byKey),
    exclusive,
    async transact(work, reads) {
      const put: Job[] = [];
      const messages: OutboxMessage[] = [];
      const toFree: Uint8Array[] = [];
      let wrote: Transaction["wrote"] = { audit: 0, jobs: 0, outbox: 0, delegations: 0 };
      const value = await writer
        .transact(async (transaction) => {
          wrote = transaction.wrote;
          const context = { ...sealer, holder, put, messages, toFree, isMarkCleanUpDue };
          const value = await work(createTx(transaction, options, context));
          putMessages(transaction, messages, { now: options.clock.now(), sealer });
          return value;
        }, reads)
        // This also runs after a failed transaction, because its commit may have been in progress when it was
        // abandoned.
        .finally(() => {
          if (wrote.delegations > 0) delegations.forget();
        });
      for (const bytes of toFree) free(bytes);
      if (wrote.audit + wrote.jobs + wrote.outbox > 0) options.committed?.({ ...wrote, put, messages });
      return value;
    },
    requests: { ...requestSearches(database, sealer.key), get: requestReader(database, sealer.key, byKey) },
    audit: auditReads(database),
    leftovers: leftoverReads(database),
    eraseUnneededPlans: () => eraseUnneededPlans(backend, options.clock.now()),
    overwrite: () => backend.overwrite(),
    outbox: createOutboxStore(database, writer, {
      holder,
      exclusive,
      byKey,
      key: sealer.key,
      now: () => options.clock.now(),
    }),
    jobs: jobReads(database),
    settings: { get: settingReader(database, byKey) },
    incidents: incidentReads(backend),
    delegations: { inForce: (now) => delegations.inForce(now) },
    digests: digestReads(database, byKey),
    changes: () => readChanges(database),
    async close() {
      await writer.settle();
      await backend.close();
    },
  };
}

function createTx(transaction: Transaction, { clock, seal }: StoreOptions, context: TxContext): Tx {
  const read = new Map<RequestId, Request>();
  const reads = lazyReads(transaction, context.key);
  return {
    ...tableWrites(transaction, context, clock),
    requests: {
      ...reads,
      async get(id) {
        const found = await readRequestIn(transaction, id, context.key);
        if (found !== null) read.set(id, found);
        return found;
      },
      insert: (request) => insertRequest(transaction, request, context),
      replace: (next, expectedRevision) =>
        replaceRequest(transaction, { next, before: read.get(next.id), expectedRevision, sealer: context }),
      prune: async (stub) => pruneRequest(transaction, stub),
    },
    audit: {
      list: (filter) => auditReads(transaction.database).list(filter),
      append: (event) => append(transaction, event, { seal, now: clock.now() }),
      prune: async (lines) => prune(transaction, lines),
    },
    leftovers: { prune: (before, limit) => pruneLeftovers(transaction, before, limit) },
    outbox: {
      put: async (message) => void context.messages.push(message),
      sent: (key) => sentReader(transaction.database, readEach)(key),
      dropEdits: async () => dropEdits(transaction),
    },
    jobs: {
      due: (now, limit) => jobReads(transaction.database).due(now, limit),
      listDue: (filter) => jobReads(transaction.database).listDue(filter),
      next: () => jobReads(transaction.database).next(),
      counts: (now) => jobReads(transaction.database).counts(now),
      claimed: (ids, claim) => jobReads(transaction.database).claimed(ids, claim),
      put: async (job) => {
        putJob(transaction, job, clock.now());
        context.put.push(job);
      },
      claim: async (ids, claim) => claimJobs(transaction, ids, claim),
      renew: (ids, claim) => renewJobs(transaction, ids, claim),
      end: async (ids, by) => endJobs(transaction, ids, by),
      postpone: async (id, by, again) => postponeJob(transaction, id, { by, again }),
      drop: async (request, kinds) => dropJobs(transaction, request, kinds),
      release: async () => releaseJobs(transaction),
    },
    settings: {
      get: (name) => readSettingIn(transaction, name),
      set: async (name, value) => writeSetting(transaction, name, value),
    },
    incidents: incidentOperations(transaction),
    delegations: {
      insert: async (delegation) => insertDelegation(transaction, delegation),
      end: (id, at) => endDelegation(transaction, id, at),
    },
    digests: {
      several: (userIds) => readDigestsIn(transaction, userIds),
      put: (next) => putDigest(transaction, next),
    },
  };
}

/** Creates the queries on first use, since most transactions that append to the audit log never read a request. */
function lazyReads(transaction: Transaction, key: Uint8Array): ReturnType<typeof requestSearches> {
  const reads = () => requestSearches(transaction.database, key);
  return {
    list: (filter) => reads().list(filter),
    count: (filter) => reads().count(filter),
    unplaced: (filter) => reads().unplaced(filter),
    pruned: (id) => reads().pruned(id),
    unpruned: (ids) => reads().unpruned(ids),
    over: (filter) => reads().over(filter),
  };
}
