// Saves recent cluster changes across restarts, and watches ConfigMaps and Secrets where the bot may.
import type { Clock } from "../../../core/ports/clock.ts";
import type { Log } from "../../../core/ports/log.ts";
import { isRefusal } from "../../../core/refusal.ts";
import { minuteMs } from "../../../core/time/duration.ts";
import { canI } from "../access.ts";
import type { Api } from "../api.ts";
import type { BackOff } from "../back-off.ts";
import type { WorkloadCache } from "../cache.ts";
import { reflect } from "../reflector.ts";
import { listAccess } from "../visibility.ts";
import type { RecentChanges } from "./recent.ts";

/** Stores each cluster's recent changes as text between two runs. */
export interface RecentChangesStore {
  /** "" where there is none. */
  read(cluster: string): Promise<string>;
  write(cluster: string, text: string): Promise<void>;
}

interface Parts {
  readonly api: Api;
  readonly clock: Clock;
  readonly log: Log;
  readonly recent: RecentChanges;
}

interface PersistParts extends Parts {
  readonly cache: Pick<WorkloadCache, "freshness">;
}

/** After a kill, later changes are known only as far as the objects show them. */
const saveEveryMs = 30_000;

/** Saves periodically until the signal aborts, and once more then. */
export async function persistChanges(
  parts: PersistParts,
  kept: RecentChangesStore,
  signal: AbortSignal,
): Promise<void> {
  const { api, clock, log, recent, cache } = parts;
  let isWarned = false;
  while (true) {
    await clock.wait(saveEveryMs, signal);
    try {
      await kept.write(api.cluster, recent.toText(cache.freshness().asOf));
      isWarned = false;
    } catch (error) {
      if (!isWarned)
        log.warn("recent changes not kept", {
          cluster: api.cluster,
          error: error instanceof Error ? error : undefined,
        });
      isWarned = true;
    }
    if (signal.aborted) return;
  }
}

/** A permission that is granted later is noticed within this time. */
const askAgainMs = 10 * minuteMs;

/**
 * Requests metadata only. Checks the permission first: a denied read of Secrets would alarm readers of the cluster's
 * audit log.
 */
export async function watchSettings(
  { api, clock, log, recent }: Parts,
  kind: "ConfigMap" | "Secret",
  { backOff, signal }: { readonly backOff: BackOff; readonly signal: AbortSignal },
): Promise<void> {
  const resource = `${kind.toLowerCase()}s`;
  const sink = recent.settingSink(kind);
  while (!signal.aborted) {
    const rights = await Promise.all(
      ["list", "watch"].map((verb) => canI(api, null, { ...listAccess(resource, null), verb })),
    );
    if (rights.every((right) => !isRefusal(right) && right.allowed)) {
      const path = `/api/v1/${resource}`;
      await reflect({ api, clock, log, backOff, path, sink, mayBeForbidden: true, isMetadataOnly: true }, signal);
    } else {
      sink.forbidden();
      await clock.wait(askAgainMs, signal);
    }
  }
}
