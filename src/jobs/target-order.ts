// Decides which executions may start: one at a time per target, in queue order, and a limited number per cluster or database.
// Without this order, whoever first retries a lock after its release would win.
import type { JobWaitReason } from "../core/ports/jobs.ts";
import type { QueuedJob } from "../core/ports/store.ts";

export interface TargetOrder {
  readonly go: readonly QueuedJob[];
  readonly blocked: readonly { readonly job: QueuedJob; readonly behind: JobWaitReason }[];
}

interface OrderOptions {
  readonly now: number;
  readonly perCluster: number;
  /** The executions that one process runs at once. */
  readonly slots?: number;
}

/** A read needs its slot only to plan again, which takes long only in a database that hangs. */
const readsPerDatabase = 2;
/** A write keeps its slot for minutes, and many databases may be on one server that hangs. */
const slotsWithoutSql = 2;

/**
 * Pure. A job waits for running jobs and for due jobs ahead of it. It does not wait for a postponed job, which is
 * blocked by something else (such as a freeze that the later job may pass).
 */
export function orderByTarget(queued: readonly QueuedJob[], options: OrderOptions): TargetOrder {
  const { now } = options;
  const isUnderWay = ({ claim }: QueuedJob): boolean => claim !== null && claim.until > now;
  const taken = new TakenTargets();
  const runningByPlace = new Map<string, number>();
  const count = (job: QueuedJob): void => {
    for (const place of jobLimits(job, options).keys()) runningByPlace.set(place, (runningByPlace.get(place) ?? 0) + 1);
  };
  for (const job of queued.filter(isUnderWay)) {
    taken.add(job, true);
    count(job);
  }
  const go: QueuedJob[] = [];
  const blocked: { job: QueuedJob; behind: JobWaitReason }[] = [];
  const waiting = queued.filter((job) => !isUnderWay(job) && job.dueAt <= now).toSorted(byQueuePosition);
  for (const job of waiting) {
    const before = taken.before(job);
    const [full] = [...jobLimits(job, options)].find(([place, max]) => (runningByPlace.get(place) ?? 0) >= max) ?? [];
    if (before !== null) blocked.push({ job, behind: { kind: "job", ...before } });
    else if (full !== undefined)
      blocked.push({
        job,
        behind: { kind: "cluster", cluster: full, underWay: runningByPlace.get(full) ?? 0 },
      });
    else {
      go.push(job);
      count(job);
    }
    taken.add(job, false);
  }
  return { go, blocked };
}

function byQueuePosition(a: QueuedJob, b: QueuedJob): number {
  return a.since - b.since || (a.id < b.id ? -1 : 1);
}

/**
 * Each place that the job counts for, with its limit. A key `cluster:namespace/…` names a cluster, and settings and
 * memberships name none. `db cancel` and `db kill` count for no place, since they may have to stop the SQL that does.
 */
function jobLimits({ targets = [] }: QueuedJob, { perCluster, slots = Infinity }: OrderOptions): Map<string, number> {
  const limits = new Map<string, number>();
  for (const key of targets) {
    const cluster = /^([^\s:/]+):/.exec(key)?.[1];
    if (cluster !== undefined) limits.set(cluster, perCluster);
    const [, database, read, long] =
      /^system postgres\/([^\s/]+)\/\S+(?:( read \S+)| (maintenance|batches))?$/.exec(key) ?? [];
    if (read !== undefined) limits.set(`database ${database}`, readsPerDatabase);
    const sqlSlots = Math.max(1, slots - slotsWithoutSql);
    // Work of hours takes at most half of these, and never the only one.
    if (long !== undefined) limits.set("the databases, as long work", Math.max(1, Math.floor(sqlSlots / 2)));
    if (database !== undefined && (long === undefined || sqlSlots > 1)) limits.set("the databases", sqlSlots);
  }
  return limits;
}

interface Holder {
  readonly before: QueuedJob;
  readonly isUnderWay: boolean;
}

/** Keys nest as locks do: `a:shop` conflicts with `a:shop/deployment/checkout` and not with `a:shopping`. */
class TakenTargets {
  readonly #holderByKey = new Map<string, Holder>();
  /** The job that holds a key below each prefix. */
  readonly #holderByPrefix = new Map<string, Holder>();

  add(before: QueuedJob, isUnderWay: boolean): void {
    for (const key of before.targets ?? []) {
      const holder = { before, isUnderWay };
      for (const parentKey of parentKeys(key))
        if (!this.#holderByPrefix.has(parentKey)) this.#holderByPrefix.set(parentKey, holder);
      if (!this.#holderByKey.has(key)) this.#holderByKey.set(key, holder);
    }
  }

  before({ targets = [] }: QueuedJob): Holder | null {
    for (const key of targets) {
      const found = [key, ...parentKeys(key)]
        .map((path) => this.#holderByKey.get(path))
        .find((holder) => holder !== undefined);
      const holder = found ?? this.#holderByPrefix.get(key);
      if (holder !== undefined) return holder;
    }
    return null;
  }
}

/** `a:shop/deployment/checkout` → `a:shop/deployment`, `a:shop`. */
function parentKeys(key: string): readonly string[] {
  const parts = key.split("/");
  return parts.slice(1).map((_, index) => parts.slice(0, index + 1).join("/"));
}
