// Keeps a bounded log of the last day's cluster changes: repeats are counted, and the oldest are dropped first.
import {
  type ChangesQuery,
  type RecentChange,
  type RecentChangeKind,
  recentChangesRetentionMs,
} from "../../../core/ports/recent-changes.ts";
import { minuteMs } from "../../../core/time/duration.ts";

/** This takes about 1.5 MB in a cluster in which everything changes. */
const maxChanges = 5_000;
/** This many are dropped together, so that one sort serves many changes. */
const dropBatchSize = 500;

/** The same action on the same object within this time of the last counts as one change, with a count. */
const mergeWithinMs = 10 * minuteMs;
const shortMergeWithinMs = 60_000;
const routineKinds: ReadonlySet<RecentChangeKind> = new Set(["changed", "scaled", "ready", "not-ready"]);

type SingleChange = Omit<RecentChange, "firstAt" | "times">;

export class ChangeLog {
  readonly #now: () => number;
  /** By index, in the order in which they were added or last repeated. */
  readonly #changes = new Map<number, RecentChange>();
  /** The indexes of each object's changes. Every running check asks for one object's, every few seconds. */
  readonly #indexes = new Map<string, number[]>();
  #nextIndex = 0;
  #droppedUntil: number | null = null;

  constructor(now: () => number) {
    this.#now = now;
  }

  get droppedUntil(): number | null {
    return this.#droppedUntil !== null && this.#droppedUntil > this.#now() - recentChangesRetentionMs
      ? this.#droppedUntil
      : null;
  }

  add(change: SingleChange): void {
    if (change.at <= this.#now() - recentChangesRetentionMs) return;
    const indexes = this.#indexes.get(objectName(change)) ?? [];
    const lastIndex = indexes.findLast((index) => {
      const earlier = this.#changes.get(index);
      return earlier?.what === change.what && earlier.by === change.by;
    });
    const last = lastIndex === undefined ? undefined : this.#changes.get(lastIndex);
    if (lastIndex !== undefined && last !== undefined && shouldMerge(last, change)) {
      this.#changes.delete(lastIndex);
      indexes.splice(indexes.lastIndexOf(lastIndex), 1);
      this.#append(mergeChanges(last, change));
      return;
    }
    this.#append({ ...change, firstAt: change.at, times: 1 });
    if (this.#changes.size > maxChanges + dropBatchSize) this.#trimTo(this.#sorted());
  }

  /** The newest first. */
  list({ since, namespace, about }: ChangesQuery): readonly RecentChange[] {
    const from = Math.max(since, this.#now() - recentChangesRetentionMs);
    const changes = about === undefined ? [...this.#changes.values()] : this.#changesOf(about);
    return newestFirst(
      changes.filter((change) => change.at >= from && (namespace === null || change.namespace === namespace)),
    );
  }

  all(): readonly RecentChange[] {
    return this.#sorted();
  }

  /** Restores the changes that an earlier run of the bot saw, the newest first. */
  restore(changes: readonly RecentChange[], droppedUntil: number | null): void {
    this.#droppedUntil = droppedUntil;
    this.#trimTo(newestFirst([...changes.toReversed(), ...this.#changes.values()]));
  }

  #sorted(): RecentChange[] {
    const from = this.#now() - recentChangesRetentionMs;
    return newestFirst([...this.#changes.values()].filter(({ at }) => at > from));
  }

  #trimTo(sorted: readonly RecentChange[]): void {
    const cut = sorted[maxChanges];
    if (cut !== undefined) this.#droppedUntil = Math.max(this.#droppedUntil ?? 0, cut.at);
    this.#changes.clear();
    this.#indexes.clear();
    for (const change of sorted.slice(0, maxChanges).reverse()) this.#append(change);
  }

  #append(change: RecentChange): void {
    const indexes = this.#indexes.get(objectName(change));
    if (indexes === undefined) this.#indexes.set(objectName(change), [this.#nextIndex]);
    else indexes.push(this.#nextIndex);
    this.#changes.set(this.#nextIndex, change);
    this.#nextIndex += 1;
  }

  #changesOf(objects: NonNullable<ChangesQuery["about"]>): readonly RecentChange[] {
    const indexes = [...new Set(objects.map(objectName))].flatMap((name) => this.#indexes.get(name) ?? []);
    return indexes.sort((a, b) => a - b).flatMap((index) => this.#changes.get(index) ?? []);
  }
}

const objectName = ({ kind, namespace, name }: Pick<RecentChange, "kind" | "namespace" | "name">): string =>
  `${kind} ${namespace}/${name}`;

/** A watch delivers several writes in one millisecond. Of those, the one that was added last is the newest. */
const newestFirst = (added: readonly RecentChange[]): RecentChange[] => added.toReversed().sort((a, b) => b.at - a.at);

function shouldMerge(last: RecentChange, next: SingleChange): boolean {
  if (last.request !== next.request) return false;
  const apartMs = next.at - last.at;
  return apartMs >= 0 && apartMs < (routineKinds.has(next.what) ? mergeWithinMs : shortMergeWithinMs);
}

/** Merges them into one change from the first state to the last. */
const mergeChanges = (last: RecentChange, next: SingleChange): RecentChange => ({
  ...last,
  ...(next.to === undefined ? {} : { to: next.to }),
  at: next.at,
  times: last.times + 1,
  stamps: next.stamps ?? [],
  firstStamps: (last.times === 1 ? last.stamps : last.firstStamps) ?? [],
  writtenAt: next.writtenAt,
  firstWrittenAt: last.times === 1 ? last.writtenAt : last.firstWrittenAt,
});
