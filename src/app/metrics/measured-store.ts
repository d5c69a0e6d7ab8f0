// Wraps the store to record metrics, and to notify a watcher of commits, outages, audit records and posted messages.

import { textAt } from "../../core/json/json.ts";
import { type Store, StoreUnavailable, type Tx } from "../../core/ports/store.ts";
import type { AuditEvent, AuditRecord } from "../../core/records/audit.ts";
import { outdatedReason } from "../../core/records/outbox.ts";
import { requestStates } from "../../core/records/request-states.ts";
import type { Stopwatch } from "./measured-surface.ts";
import type { Metrics } from "./registry.ts";

export interface StoreWatch {
  /** Called when a transaction was committed, or the store was unavailable. Must not throw. */
  readonly committed?: () => void;
  readonly unavailable?: () => void;
  /** Called when a new message was posted in Slack. Must not throw. */
  readonly posted?: () => void;
  /** Called with the audit records of a committed transaction, in order. Must not throw. */
  readonly recorded?: (records: readonly AuditRecord[]) => void;
}

export function measuredStore(store: Store, metrics: Metrics, stopwatch: Stopwatch, watch: StoreWatch = {}): Store {
  return {
    ...store,
    outbox: {
      ...store.outbox,
      async markSent(ids, sent, options) {
        await store.outbox.markSent(ids, sent, options);
        if (options.isNew) watch.posted?.();
      },
      async markDropped(id, reason) {
        await store.outbox.markDropped(id, reason);
        if (reason !== outdatedReason) metrics.count("countersign_outbox_dropped_total");
      },
    },
    async transact(work, reads) {
      const startedAt = stopwatch();
      let records: AuditRecord[] = [];
      try {
        const value = await store.transact((tx) => {
          // Reset for each attempt: the records of an earlier one were rolled back.
          records = [];
          return work(recordingTx(tx, records));
        }, reads);
        metrics.observe("countersign_commit_seconds", (stopwatch() - startedAt) / 1_000);
        for (const record of records) countRecord(metrics, record);
        watch.committed?.();
        if (records.length > 0) watch.recorded?.(records);
        return value;
      } catch (error) {
        if (error instanceof StoreUnavailable) {
          metrics.count("countersign_commit_failures_total");
          watch.unavailable?.();
        }
        throw error;
      }
    },
  };
}

function recordingTx(tx: Tx, records: AuditRecord[]): Tx {
  const append = async (event: AuditEvent): Promise<AuditRecord> => {
    const record = await tx.audit.append(event);
    records.push(record);
    return record;
  };
  return { ...tx, audit: { ...tx.audit, append } };
}

function countRecord(metrics: Metrics, record: AuditRecord): void {
  const { code, outcome, details } = record;
  metrics.count("countersign_audit_events_total", { code, outcome });
  if (code !== "execution.ended") return;
  const state = textAt(details, "state");
  const result = requestStates.some((name) => name === state) ? state : "other";
  metrics.count("countersign_executions_total", { result });
}
