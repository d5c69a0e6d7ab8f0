// Implements the `Store` port on a backend's reads and transactions, with the same queries for SQLite and PostgreSQL.

import { free } from "../core/free-buffer.ts";
import type { RequestId } from "../core/ids.ts";
import type { Clock } from "../core/ports/clock.ts";
import type { Job, Store, Tx } from "../core/ports/store.ts";
import type { OutboxMessage } from "../core/records/outbox.ts";
import type { Request } from "../core/records/request.ts";
import { appliedReleaseOperations, appliedReleaseReads } from "./applied-releases.ts";
import { append, auditReads, type HashRecord, prune } from "./audit.ts";
import type { Transaction, Writes } from "./backend.ts";
import { readChanges } from "./changes.ts";
import {
  putCheckMemory,
  putConversation,
  putQualityHistory,
  readCheckMemory,
  readConversation,
  readQualityHistory,
} from "./checks.ts";
import { cachedDelegations, endDelegation, insertDelegation } from "./delegations.ts";
import type { Database } from "./dialect.ts";
import { digestReads, putDigest, readDigestsIn } from "./digests.ts";
import type { StoreKeys } from "./encryption.ts";
import { gatherReads, readEach } from "./gather-reads.ts";
import { grantTokenOperations, grantTokenReads } from "./grant-tokens.ts";
import { grantReads, insertGrant, replaceGrant } from "./grants.ts";
import { incidentOperations, incidentReads } from "./incidents.ts";
import { claimJobs, dropJobs, endJobs, jobReads, postponeJob, putJob, releaseJobs, renewJobs } from "./jobs.ts";
import { freeLease, takeLease } from "./leases.ts";
import { leftoverReads, pruneLeftovers } from "./leftovers.ts";
import { insertLink, linkReads, readLink, replaceLink } from "./links.ts";
import { freeLocks, takeLocks } from "./locks.ts";
import { createOutboxStore, dropEdits, putMessages, sentReader } from "./outbox.ts";
import { outputOperations, outputReads } from "./outputs.ts";
import { pruneRequest } from "./pruned-requests.ts";
import { beginPruning, endPruning, pruningReads } from "./prunings.ts";
import { readRequestIn, requestReader } from "./read-request.ts";
import { recordingOperations, recordingReads } from "./recordings.ts";
import { refreshTokenOperations } from "./refresh-tokens.ts";
import { insertRequest, replaceRequest, requestSearches } from "./requests.ts";
import { insertReview, replaceReview, reviewReads } from "./reviews.ts";
import { rowOperations, rowReads } from "./rows.ts";
import { runOperations, runReads, scheduleOperations, scheduleReads } from "./runs.ts";
import { savedRowOperations, savedRowReads } from "./saved-rows.ts";
import { forgetSeen, markSeen } from "./seen.ts";
import { readSettingIn, settingReader, writeSetting } from "./settings.ts";
import { shellOperations, shellReads } from "./shells.ts";
import { eraseExpiredSecrets, insertSignIn, removeSignIns, replaceSignIn, signInReads } from "./sign-ins.ts";
import { timedEditFormat } from "./timed-edit-body.ts";
import { eraseUnneededPlans } from "./unneeded-plans.ts";
import { cookieCipher, webSessionOperations, webSessionReads } from "./web-sessions.ts";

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

export interface Backend {
  readonly writer: Writes;
  /** Reads outside transactions: each sees the last commit. */
  readonly database: Database;
  readonly sealer: StoreKeys;
  /** The keys that came before that of `sealer`. */
  readonly formerKeys: () => readonly Uint8Array[];
  /** No other process can have it open. */
  readonly exclusive: boolean;
  /** See `Store.overwrite`. */
  overwrite(): Promise<void>;
  /** Absent where the disk can't be seen. */
  readonly hasRoomForRecordings?: () => Promise<boolean>;
  /** Called after pending transactions have ended. */
  close(): Promise<void>;
}

/** This process's own state for one transaction. */
interface TxContext extends StoreKeys {
  /** The id under which it holds leases and claims. */
  readonly holder: string;
  /** Collects the stored jobs until the commit. */
  readonly put: Job[];
  /** Collects the Slack messages, which are stored together after the work. */
  readonly messages: OutboxMessage[];
  /** Collects large parameters of statements, which are freed after the commit. */
  readonly toFree: Uint8Array[];
}

export function createStore(backend: Backend, options: StoreOptions): Store {
  const { writer, database, sealer, exclusive } = backend;
  const holder = Buffer.from(sealer.random(9)).toString("base64url");
  const delegations = cachedDelegations(database);
  const byKey = exclusive ? readEach : gatherReads;
  return {
    exclusive,
    async transact(work, reads) {
      const put: Job[] = [];
      const messages: OutboxMessage[] = [];
      const toFree: Uint8Array[] = [];
      let wrote: Transaction["wrote"] = { audit: 0, jobs: 0, outbox: 0, delegations: 0 };
      const value = await writer
        .transact(async (transaction) => {
          wrote = transaction.wrote;
          const value = await work(createTx(transaction, options, { ...sealer, holder, put, messages, toFree }));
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
    prunings: pruningReads(database),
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
    grants: grantReads(database),
    grantTokens: grantTokenReads(database),
    outputs: outputReads(database, sealer.key),
    savedRows: savedRowReads(database, sealer.key),
    appliedReleases: appliedReleaseReads(database, sealer.key),
    shells: shellReads(backend),
    recordings: recordingReads(backend),
    reviews: reviewReads(database),
    checks: { get: (id) => readCheckMemory(database, id) },
    quality: { get: (id) => readQualityHistory(database, id) },
    conversations: { get: (id) => readConversation(database, id) },
    runs: runReads(database, sealer.key),
    incidents: incidentReads(backend),
    temporaryChanges: rowReads(backend, "timed_changes"),
    timedEdits: rowReads(backend, "timed_edits", timedEditFormat(sealer)),
    workloads: rowReads(backend, "workloads"),
    passkeys: rowReads(backend, "passkeys"),
    slackAnswers: rowReads(backend, "slack_answers"),
    webSessions: webSessionReads(database, sealer.key, options.clock),
    cookies: cookieCipher(sealer),
    watches: rowReads(backend, "watches"),
    watchNotices: rowReads(backend, "watch_notices"),
    watchStates: rowReads(backend, "watch_states"),
    schedules: scheduleReads(database),
    links: linkReads(database),
    signIns: signInReads(database, sealer.key),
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
      append: (event) => append(transaction, event, { seal, now: clock.now() }),
      prune: async (lines) => prune(transaction, lines),
    },
    prunings: {
      begin: async (seq) => beginPruning(transaction, seq),
      end: async (seq, at) => endPruning(transaction, seq, at),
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
    seen: {
      mark: (key, until) => markSeen(transaction, { key, until, now: clock.now() }),
      forget: (prefix) => forgetSeen(transaction, prefix, clock.now()),
    },
    settings: {
      get: (name) => readSettingIn(transaction, name),
      set: async (name, value) => writeSetting(transaction, name, value),
    },
    grants: {
      get: (id) => grantReads(transaction.database).get(id),
      list: (filter) => grantReads(transaction.database).list(filter),
      insert: async (grant) => insertGrant(transaction, grant),
      replace: (next, expectedRevision) => replaceGrant(transaction, { next, expectedRevision }),
    },
    grantTokens: grantTokenOperations(transaction, context),
    outputs: outputOperations(transaction, context),
    savedRows: savedRowOperations(transaction, context),
    appliedReleases: appliedReleaseOperations(transaction, context),
    shells: shellOperations(transaction),
    recordings: recordingOperations(transaction, context, () => clock.now()),
    checks: { put: (memory) => putCheckMemory(transaction, memory) },
    quality: {
      get: (id) => readQualityHistory(transaction.database, id),
      put: (history) => putQualityHistory(transaction, history),
    },
    conversations: {
      get: (id) => readConversation(transaction.database, id),
      put: (conversation) => putConversation(transaction, conversation),
    },
    runs: runOperations(transaction, context),
    temporaryChanges: rowOperations(transaction, "timed_changes"),
    timedEdits: rowOperations(transaction, "timed_edits", timedEditFormat(context)),
    workloads: rowOperations(transaction, "workloads"),
    passkeys: rowOperations(transaction, "passkeys"),
    slackAnswers: rowOperations(transaction, "slack_answers"),
    webSessions: webSessionOperations(transaction, context, clock),
    watches: rowOperations(transaction, "watches"),
    watchNotices: rowOperations(transaction, "watch_notices"),
    watchStates: rowOperations(transaction, "watch_states"),
    incidents: incidentOperations(transaction),
    schedules: scheduleOperations(transaction),
    reviews: {
      get: (id) => reviewReads(transaction.database).get(id),
      list: (filter) => reviewReads(transaction.database).list(filter),
      insert: async (review) => insertReview(transaction, review),
      replace: (next, expectedRevision) => replaceReview(transaction, next, expectedRevision),
    },
    links: {
      all: () => linkReads(transaction.database).all(),
      get: (id) => readLink(transaction.database, id),
      insert: (link) => insertLink(transaction, link),
      replace: (next, expectedRevision) => replaceLink(transaction, next, expectedRevision),
    },
    refreshTokens: refreshTokenOperations(transaction, context),
    signIns: {
      eraseExpired: async () => eraseExpiredSecrets(transaction, clock.now()),
      removeAll: async () => removeSignIns(transaction),
      byLink: (hash) => signInReads(transaction.database, context.key).byLink(hash),
      byBrowser: (hash) => signInReads(transaction.database, context.key).byBrowser(hash),
      insert: async (signIn) => insertSignIn(transaction, { signIn, now: clock.now(), sealer: context }),
      replace: (next, expected) => replaceSignIn(transaction, { next, expected, sealer: context }),
    },
    delegations: {
      insert: async (delegation) => insertDelegation(transaction, delegation),
      end: (id, at) => endDelegation(transaction, id, at),
    },
    digests: {
      several: (userIds) => readDigestsIn(transaction, userIds),
      put: (next) => putDigest(transaction, next),
    },
    leases: {
      take: (name, until) => takeLease(transaction, { name, holder: context.holder, until, now: clock.now() }),
      free: async (name) => freeLease(transaction, name, context.holder),
    },
    locks: {
      take: (keys, owner) => takeLocks(transaction, keys, owner),
      free: async (owner) => freeLocks(transaction, owner),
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
