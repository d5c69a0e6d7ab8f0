// Removes the histories of workloads that nobody has changed for long, such as deleted ones.

import { historyRetentionMs } from "../../changes/history/add-writes.ts";
import type { WorkloadRecord } from "../../core/records/workload-history.ts";
import type { Deps } from "../deps.ts";

export async function pruneHistories({ store, clock }: Pick<Deps, "store" | "clock">): Promise<void> {
  const isOld = (record: WorkloadRecord | null): boolean =>
    (record?.writes.at(-1)?.at ?? 0) < clock.now() - historyRetentionMs;
  for (const { id } of (await store.workloads.all()).filter(isOld))
    await store.transact(async (tx) => {
      if (isOld(await tx.workloads.get(id))) await tx.workloads.remove(id);
    });
}
