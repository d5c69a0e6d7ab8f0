// Starts the background workers: the outbox sender, the job runner, and the ends of grants that need no store.

import type { Checkpointer } from "../audit/checkpointer.ts";
import type { Jobs } from "../core/ports/jobs.ts";
import { deliveryMessage } from "../dispatch/output/deliver.ts";
import { channelFilter } from "../dispatch/privacy/public-channels.ts";
import { dateLateMessage, isOutdatedAsk } from "../dispatch/request/outdated-asks.ts";
import { withRestoreHold } from "../dispatch/restore/jobs.ts";
import { holdListener } from "../dispatch/undelivered/held.ts";
import { endGrantsWithoutStore } from "../features/access/end-unrecorded.ts";
import type { Pace } from "../integrations/slack/outbox/pace.ts";
import { startOutbox } from "../integrations/slack/outbox/run.ts";
import type { OutboxStore } from "../integrations/slack/outbox/sender.ts";
import type { QueueSource } from "../jobs/queue.ts";
import { backupJob } from "./backups/job.ts";
import type { AppContext } from "./base.ts";
import type { Dispatch } from "./dispatch.ts";
import { startJobs } from "./jobs.ts";
import { holdLeaderLease, permanentLease } from "./leader-lease.ts";
import { withdrawLateNotice } from "./notify-admins.ts";
import type { OpenedComponents } from "./opened.ts";
import type { Operations } from "./operations.ts";
import type { Pruning } from "./pruning.ts";
import { isReadOnly } from "./read-only-run.ts";

export function startWorkers(
  base: AppContext,
  opened: OpenedComponents & {
    readonly checkpointer: Checkpointer;
    readonly dispatch: Dispatch;
    readonly operations: Operations;
    readonly queue: QueueSource | null;
    readonly pruning: Pruning;
    readonly pace: Pace | undefined;
    readonly joins: boolean | undefined;
  },
): Jobs {
  const { record, checkpointer, workspace, dispatch, operations, queue, pruning, pace, joins } = opened;
  const { clock, log, closing, notifier, database } = base;
  const { store } = record;
  const needsNoLease = database === null || isReadOnly(base);
  const lease = needsNoLease ? permanentLease(clock) : holdLeaderLease("outbox", { store, clock, log });
  closing.add(() => lease.stop());
  const filterForChannel = channelFilter(dispatch.handling.deps, workspace.reached.sharing.isPrivate);
  const outboxStore: OutboxStore = {
    ...store.outbox,
    ...dispatch.outbox,
    ...holdListener(dispatch.handling.deps),
    isOutdated: async (row) =>
      (await isOutdatedAsk(store, row, clock.now())) || (await withdrawLateNotice(base, store, row)),
    messageFor: async (row, options) => {
      const message =
        (await deliveryMessage(dispatch.handling.deps, row)) ?? (await dateLateMessage(store, row, clock.now()));
      return filterForChannel({ ...row, message: message ?? row.message }, options);
    },
    notePost: workspace.people.notePost,
    // A process that is alone with the store need not record its claims.
    ...(database === null ? { claim: async () => "claimed" } : {}),
    markSent: async (ids, sent, options) => {
      await store.outbox.markSent(ids, sent, options);
      if (!options.isNew) return;
      await dispatch.sent(sent).catch((error: unknown) =>
        log.error("could not record a posted card", {
          key: sent.key,
          error: error instanceof Error ? error : undefined,
        }),
      );
    },
  };
  // A message that can't be marked as sent would be sent again.
  if (!isReadOnly(base)) {
    const outbox = startOutbox(workspace.reached, outboxStore, lease, { pace, joins, isAlone: database === null });
    closing.add(() => outbox.stop());
    notifier.listen(({ messages = [], loss }) => (loss === undefined ? outbox.told(messages) : outbox.forget()));
  }
  startEndingGrants(base, dispatch);
  const backup = backupJob(base, { store, checkpointer, adminChannel: workspace.adminChannel });
  const allHandlers = { ...operations.tracedJobs(dispatch.jobs), prune: pruning.job, backup };
  const handlers = withRestoreHold(allHandlers, record.restores, clock);
  return startJobs(base, { store, handlers, waits: dispatch.waits, queue, isAlone: database === null });
}

/** This is no job, since a job is claimed by a write. */
function startEndingGrants({ closing }: AppContext, { handling }: Dispatch): void {
  const stopping = new AbortController();
  const running = endGrantsWithoutStore(handling.deps, stopping.signal);
  closing.add(() => {
    stopping.abort();
    return running;
  });
}
