// Stores a dataset's validation results, so that they outlive their Jobs.

import type { ObjectRef } from "../../core/kube/kube.ts";
import { maxValidations, type Validation } from "../../core/records/quality.ts";
import type { Deps } from "../../dispatch/deps.ts";
import { hasPassed } from "./model/gate.ts";

/** By uid: a CronJob that takes over a name does not take over what passed. */
const idOf = ({ cluster, uid }: ObjectRef): string => `dataset ${cluster} ${uid}`;

/** Newest first. Kubernetes counts in seconds: of two from the same second, the one that did not pass counts. */
export function mergeValidations(stored: readonly Validation[], fresh: readonly Validation[]): readonly Validation[] {
  return [...new Map([...fresh, ...stored].map((one) => [one.jobUid, one])).values()]
    .sort((a, b) => b.at - a.at || Number(hasPassed(a)) - Number(hasPassed(b)))
    .slice(0, maxValidations);
}

export async function historyOf({ store }: Pick<Deps, "store">, dataset: ObjectRef): Promise<readonly Validation[]> {
  return (await store.quality.get(idOf(dataset)))?.validations ?? [];
}

/** Whoever waits gets their answer even when the database can't be written: the Jobs are read again next time. */
export async function storeValidations(
  { store, clock, log }: Pick<Deps, "store" | "clock" | "log">,
  dataset: ObjectRef,
  fresh: readonly Validation[],
): Promise<void> {
  if (fresh.length === 0) return;
  const id = idOf(dataset);
  try {
    await store.transact(async (tx) => {
      const validations = mergeValidations((await tx.quality.get(id))?.validations ?? [], fresh);
      await tx.quality.put({ id, at: clock.now(), validations });
    });
  } catch (error) {
    log.error("validations could not be kept", { error: error instanceof Error ? error : undefined });
  }
}
