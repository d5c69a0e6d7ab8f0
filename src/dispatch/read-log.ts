// Records reads in the audit log in batches, so that no read waits for the disk.
import { appendAudit } from "./append-audit.ts";
import { plainEvent } from "./audit-events.ts";
import type { Deps } from "./deps.ts";
import type { ReadLog, ReadNote } from "./handling.ts";

/** A batch of this size is written at once. Smaller ones wait for the timer. */
const maxBatchSize = 200;

/** A crash loses at most one batch of reads, and no change depends on them. */
export function makeReadLog(deps: Pick<Deps, "store" | "clock" | "log" | "channels" | "nudge">): ReadLog {
  let notes: ReadNote[] = [];
  let flushing: Promise<void> = Promise.resolve();
  const write = async (batch: readonly ReadNote[]): Promise<void> => {
    try {
      await deps.store.transact((tx) =>
        appendAudit(tx, plainEvent("read.batch", { actor: null, details: summarizeBatch(batch) }), deps.channels.audit),
      );
      deps.nudge();
    } catch (error) {
      deps.log.error("reads could not be recorded", {
        count: batch.length,
        error: error instanceof Error ? error : undefined,
      });
    }
  };
  const flush = (): Promise<void> => {
    if (notes.length === 0) return flushing;
    const batch = notes;
    notes = [];
    flushing = flushing.then(() => write(batch));
    return flushing;
  };
  return {
    note(person, verb, channel, outcome) {
      notes.push({
        userId: person.account.userId,
        agent: person.agent?.client,
        verb,
        channel,
        outcome,
        at: deps.clock.now(),
      });
      if (notes.length >= maxBatchSize) void flush();
    },
    flush,
  };
}

function summarizeBatch(batch: readonly ReadNote[]): {
  count: number;
  from: number;
  until: number;
  reads: { userId: string; verb: string; channel: string; outcome: string; count: number }[];
} {
  const groups = Map.groupBy(
    batch,
    (note) => `${note.userId} ${note.agent} ${note.verb} ${note.channel} ${note.outcome}`,
  );
  const reads = [...groups.values()].flatMap((group) => {
    const [first] = group;
    return first === undefined
      ? []
      : [
          {
            userId: first.userId,
            ...(first.agent === undefined ? {} : { agent: first.agent }),
            verb: first.verb,
            channel: first.channel,
            outcome: first.outcome,
            count: group.length,
          },
        ];
  });
  return { count: batch.length, from: batch[0]?.at ?? 0, until: batch.at(-1)?.at ?? 0, reads };
}
