// Sets up the daily job that prunes old data. At start-up it only finishes an interrupted pruning.
import type { Checkpointer } from "../audit/checkpointer.ts";
import { type Kept, type Pruned, Pruner } from "../audit/pruning/pruner.ts";
import { noRequest } from "../core/ids.ts";
import { textAt } from "../core/json/json.ts";
import type { JobHandler } from "../core/ports/jobs.ts";
import type { Store } from "../core/ports/store.ts";
import type { Refusal } from "../core/refusal.ts";
import { refuse } from "../core/refusal.ts";
import { append } from "../dispatch/append.ts";
import { freezesInStore } from "../dispatch/emergencies/freezes.ts";
import type { Base } from "./base.ts";
import type { KeptRecord } from "./record.ts";

const hourMs = 3_600_000;
const dayMs = 24 * hourMs;

export interface Pruning {
  readonly job: JobHandler;
  wouldGo(): Promise<Pruned | Kept>;
}

export interface OpenPruning {
  readonly record: KeptRecord;
  readonly checkpointer: Checkpointer;
  readonly auditChannel: string;
  readonly sealedBecause: () => Refusal | null;
}

export function openPruning(base: Base, { record, checkpointer, auditChannel, sealedBecause }: OpenPruning): Pruning {
  const { clock, log, inForce, bell } = base;
  const { store, signer } = record;
  const freezesNow = freezesInStore(store, clock);
  const startedAt = clock.now();
  const pruner = new Pruner({
    ...{ store, checkpointer, signer, clock, log },
    append: (tx, event) => append(tx, event, auditChannel),
    retention: () => inForce().retention,
    policyDigest: () => inForce().policy.digest,
    freezes: async () => new Set((await freezesNow()).freezes.map(({ name }) => name)),
    sealedBecause: async () => sealedBecause() ?? (await haltOf(store)),
  });
  return {
    wouldGo: () => pruner.wouldGo(),
    job: async (_, signal) => {
      // Waits an hour after the start: a wrong clock is usually found by then, and pruning can't be undone.
      if (clock.now() - startedAt < hourMs) {
        await pruner.finish(signal);
        return { againAt: startedAt + hourMs };
      }
      const done = await pruner.prune(signal);
      bell.ring({ audit: 0 });
      const level = inForce().retention === null ? "debug" : "info";
      if (done.kind === "kept") log[level]("pruning skipped", { why: done.why });
      else
        log.info("old audit log content pruned", {
          records: done.records,
          requests: done.requests,
          others: done.others,
        });
      return { againAt: clock.now() + (done.kind === "kept" ? hourMs : dayMs) };
    },
  };
}

/** Nothing is pruned during a halt, because somebody may be investigating. */
async function haltOf(store: Pick<Store, "settings">): Promise<Refusal | null> {
  const halted = await store.settings.get("halted");
  if (halted === null) return null;
  return refuse(
    "halted",
    `Nothing was pruned: all changes are halted (“${textAt(halted, "reason")}”).`,
    "To allow changes again: `/ops unhalt because …`",
  );
}

/** Due at every start. */
export async function schedulePruning({ clock }: Base, store: Store): Promise<void> {
  const job = { id: "prune", kind: "prune", request: noRequest, dueAt: clock.now() } as const;
  await store.transact((tx) => tx.jobs.put(job));
}
