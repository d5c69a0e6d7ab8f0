// Sets up the daily job that prunes old data. At start-up it only finishes an interrupted pruning.
// There is no command to prune by hand. It would skip the hour after a start in which a wrong clock is noticed.
import type { Checkpointer } from "../audit/checkpointer.ts";
import { type NotPruned, Pruner, type PruningResult } from "../audit/pruning/pruner.ts";
import { noRequest } from "../core/ids.ts";
import { textAt } from "../core/json/json.ts";
import type { JobHandler } from "../core/ports/jobs.ts";
import type { Store } from "../core/ports/store.ts";
import type { Refusal } from "../core/refusal.ts";
import { refuse } from "../core/refusal.ts";
import { dayMs, hourMs } from "../core/time/duration.ts";
import { appendAudit } from "../dispatch/append-audit.ts";
import { freezesInStore } from "../dispatch/emergencies/freezes.ts";
import type { OpenedAuditLog } from "./audit-log.ts";
import type { AppContext } from "./base.ts";

export interface Pruning {
  readonly job: JobHandler;
  previewPruning(): Promise<PruningResult | NotPruned>;
}

export interface PruningDeps {
  readonly record: OpenedAuditLog;
  readonly checkpointer: Checkpointer;
  readonly auditChannel: string;
  readonly checkChangesAllowed: () => Refusal | null;
}

export function openPruning(
  base: AppContext,
  { record, checkpointer, auditChannel, checkChangesAllowed }: PruningDeps,
): Pruning {
  const { clock, log, inForce, notifier } = base;
  const { store, signer } = record;
  const freezesNow = freezesInStore(store, clock);
  const startedAt = clock.now();
  const pruner = new Pruner({
    store,
    checkpointer,
    signer,
    clock,
    log,
    append: (tx, event) => appendAudit(tx, event, auditChannel),
    retention: () => inForce().retention,
    policyDigest: () => inForce().policy.digest,
    freezes: async () => new Set((await freezesNow()).freezes.map(({ name }) => name)),
    checkChangesAllowed: async () => checkChangesAllowed() ?? (await checkHalted(store)),
  });
  return {
    previewPruning: () => pruner.previewPruning(),
    job: async (_, signal) => {
      // Waits an hour after the start: a wrong clock is usually found by then, and pruning can't be undone.
      if (clock.now() - startedAt < hourMs) {
        await pruner.finish(signal);
        return { againAt: startedAt + hourMs };
      }
      const result = await pruner.prune(signal);
      notifier.ring({ audit: 0 });
      const level = inForce().retention === null ? "debug" : "info";
      if (result.kind === "kept") log[level]("pruning skipped", { why: result.why });
      else
        log.info("old audit log content pruned", {
          records: result.records,
          requests: result.requests,
          others: result.others,
        });
      return { againAt: clock.now() + (result.kind === "kept" ? hourMs : dayMs) };
    },
  };
}

/** Nothing is pruned during a halt, because somebody may be investigating. */
async function checkHalted(store: Pick<Store, "settings">): Promise<Refusal | null> {
  const halted = await store.settings.get("halted");
  if (halted === null) return null;
  return refuse(
    "halted",
    `Nothing was pruned: all changes are halted (“${textAt(halted, "reason")}”).`,
    "To allow changes again: `/ops unhalt because …`",
  );
}

/** Schedules the pruning job, due at once, at every start. */
export async function schedulePruning({ clock }: AppContext, store: Store): Promise<void> {
  const job = { id: "prune", kind: "prune", request: noRequest, dueAt: clock.now() } as const;
  await store.transact((tx) => tx.jobs.put(job));
}
