// The reaper's loop: lists the Kubernetes objects of grants, deletes the expired ones, and does nothing else.
import type { Clock } from "../../../core/ports/clock.ts";
import type { Log } from "../../../core/ports/log.ts";
import { checkExpiry, type GrantObject, type Verdict } from "./verdict.ts";

interface GrantObjectList {
  /** The cluster's own time when it answered, in ms. */
  readonly now: number;
  readonly objects: readonly GrantObject[];
  /** One error for each kind of object that could not be listed. The other kinds still expire. */
  readonly failed: readonly Error[];
}

/** The cluster operations that the reaper needs. Each method throws an error whose message holds no secrets. */
interface GrantCluster {
  list(): Promise<GrantObjectList>;
  /**
   * Deletes the object with this uid; succeeds if it is already gone. For a service account, the grant's Secret goes
   * first, which revokes the token.
   */
  remove(object: GrantObject): Promise<void>;
}

export interface ReaperSettings {
  readonly cluster: GrantCluster;
  readonly clock: Clock;
  readonly log: Log;
  /** The pause between two passes. */
  readonly everyMs: number;
  readonly longestMs: number;
}

export interface Pass {
  readonly seen: number;
  readonly removed: number;
  readonly failed: number;
}

/** Runs one pass. Safe to repeat, and to run beside another reaper. Throws if nothing could be listed. */
export async function reapOnce({ cluster, log, longestMs }: Omit<ReaperSettings, "everyMs" | "clock">): Promise<Pass> {
  const { now, objects, failed: unlisted } = await cluster.list();
  for (const error of unlisted) log.error("some grants could not be listed", { error });
  let [removed, failed] = [0, unlisted.length];
  for (const object of objects) {
    const verdict = checkExpiry(object, now, longestMs);
    if (verdict.kind === "lives") continue;
    if (await tryRemove(cluster, log, object, verdict)) removed += 1;
    else failed += 1;
  }
  return { seen: objects.length, removed, failed };
}

async function tryRemove(
  cluster: GrantCluster,
  log: Log,
  object: GrantObject,
  { because }: Extract<Verdict, { kind: "over" }>,
): Promise<boolean> {
  const { resource, namespace, name, grant } = object;
  try {
    await cluster.remove(object);
    log.info("access ended", { grant, resource, namespace, name, because });
    return true;
  } catch (error) {
    // Continue with the others, so that one object that can't be removed does not keep the rest alive.
    log.error("access could not be ended", { grant, resource, namespace, name, error: asError(error) });
    return false;
  }
}

export interface Reaper {
  /** When the last pass that could do all of its work ended, in ms; null before the first. */
  lastWholePass(): number | null;
  stop(): Promise<void>;
}

/** Starts at once, so that the first pass removes overdue grants. */
export function startReaper(settings: ReaperSettings): Reaper {
  const { clock, log, everyMs } = settings;
  const stopping = new AbortController();
  let lastWhole: number | null = null;
  const loop = (async () => {
    while (!stopping.signal.aborted) {
      try {
        const pass = await reapOnce(settings);
        if (pass.failed === 0) lastWhole = clock.now();
      } catch (error) {
        log.error("the grants could not be listed", { error: asError(error) });
      }
      await clock.wait(everyMs, stopping.signal);
    }
  })();
  return {
    lastWholePass: () => lastWhole,
    async stop() {
      stopping.abort();
      await loop;
    },
  };
}

function asError(error: unknown): Error {
  return error instanceof Error ? error : new Error(String(error));
}
