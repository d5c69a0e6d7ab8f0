// Saves recent cluster changes across restarts, and watches ConfigMaps, Secrets and Rollouts where the bot may.
// Each process has its own file. In the database, votes would wait behind these writes, and losing them loses no
// decision.
import type { Access } from "../../../core/kube/access.ts";
import { collectionPath, resourceName } from "../../../core/kube/kube.ts";
import type { Clock } from "../../../core/ports/clock.ts";
import type { Log } from "../../../core/ports/log.ts";
import { isRefusal } from "../../../core/refusal.ts";
import { minuteMs } from "../../../core/time/duration.ts";
import { rolloutResource } from "../../../kubernetes/argo-rollout.ts";
import { mayWatch } from "../access.ts";
import type { Api } from "../api.ts";
import type { BackOff } from "../back-off.ts";
import type { WorkloadCache } from "../cache.ts";
import type { Discovery } from "../discovery.ts";
import type { ObjectEvents } from "../object-events.ts";
import { type ReflectorParts, reflect, teeSinks } from "../reflector.ts";
import { listAccess } from "../visibility.ts";
import type { RecentChanges } from "./recent.ts";
import type { ChangeTracker } from "./tracker.ts";

/** Stores each cluster's recent changes as text between two runs. */
export interface RecentChangesStore {
  /** Returns "" if nothing is stored. */
  read(cluster: string): Promise<string>;
  write(cluster: string, text: string): Promise<void>;
}

interface Parts {
  readonly api: Api;
  readonly clock: Clock;
  readonly log: Log;
  readonly recent: RecentChanges;
  readonly events: ObjectEvents;
}

interface PersistParts extends Parts {
  readonly cache: Pick<WorkloadCache, "freshness">;
}

/** If the process is killed, changes since the last save are known only as far as the objects show them. */
const saveEveryMs = 30_000;

/** Saves periodically until the signal aborts, and once more then. */
export async function persistChanges(
  parts: PersistParts,
  store: RecentChangesStore,
  signal: AbortSignal,
): Promise<void> {
  const { api, clock, log, recent, cache } = parts;
  let isWarned = false;
  while (true) {
    await clock.wait(saveEveryMs, signal);
    try {
      await store.write(api.cluster, recent.toText(cache.freshness().asOf));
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
const recheckMs = 10 * minuteMs;

interface WatchContext {
  readonly backOff: BackOff;
  readonly signal: AbortSignal;
}

/** Requests metadata only. */
export function watchSettings(parts: Parts, kind: "ConfigMap" | "Secret", context: WatchContext): Promise<void> {
  const resource = `${kind.toLowerCase()}s`;
  const source = { path: `/api/v1/${resource}`, sink: parts.recent.settingSink(kind), isMetadataOnly: true } as const;
  return watchWhereAllowed(parts, listAccess(resource, null), source, context);
}

/** Starts once the cluster has Argo Rollouts. */
export async function watchRollouts(parts: Parts, discovery: Discovery, context: WatchContext): Promise<void> {
  while (!context.signal.aborted) {
    const kinds = await discovery.kinds();
    const kind = isRefusal(kinds)
      ? undefined
      : kinds.find((candidate) => resourceName({ kind: candidate }) === rolloutResource);
    if (kind !== undefined) {
      const source = { path: collectionPath(kind, null), sink: parts.recent.workloadSink(kind), mayBeGone: true };
      return watchWhereAllowed(parts, listAccess(kind.resource, null, kind.group), source, context);
    }
    await parts.clock.wait(recheckMs, context.signal);
  }
}

/** Checks the permission first: a denied read of Secrets would alarm readers of the cluster's audit log. */
async function watchWhereAllowed(
  { api, clock, log, events }: Parts,
  access: Access,
  source: Pick<ReflectorParts, "path" | "isMetadataOnly" | "mayBeGone"> & { readonly sink: ChangeTracker },
  { backOff, signal }: WatchContext,
): Promise<void> {
  const sink = teeSinks(
    source.sink,
    events.sinkOf(access.group === "" ? access.resource : `${access.resource}.${access.group}`),
  );
  while (!signal.aborted) {
    if ((await mayWatch(api, access)) === true)
      await reflect({ api, clock, log, backOff, mayBeForbidden: true, ...source, sink }, signal);
    else {
      sink.forbidden?.();
      await clock.wait(recheckMs, signal);
    }
  }
}
