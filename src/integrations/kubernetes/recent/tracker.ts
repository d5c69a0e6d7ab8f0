// Detects changes in one watched collection by comparing each object with a small snapshot of it.
import type { JsonObject } from "../../../core/json/json.ts";
import { textAt } from "../../../core/json/json.ts";
import type { RecentChange, RecentChangeKind } from "../../../core/ports/recent-changes.ts";
import { lastWritten, ownerOf, writerSince } from "../../../kubernetes/writers.ts";
import type { Sink } from "../reflector.ts";

/** The fields that every snapshot has. */
export interface ObjectSnapshot {
  /** When it was last written, in seconds. */
  readonly written: number;
}

export interface DetectedChange extends Partial<Pick<RecentChange, "kind" | "name" | "from" | "to">> {
  readonly what: RecentChangeKind;
  /** In ms, where the object says when; else it is the moment at which it was seen. */
  readonly at?: number;
  /** The field of its specification that changed, where that is one. */
  readonly field?: string;
  /** Kubernetes itself made the change, so no field manager is named. */
  readonly isByItself?: true;
}

/** Detects the changes of one kind. All functions are pure. */
export interface ChangeDetector<K extends ObjectSnapshot> {
  readonly kind: string;
  /** Takes the snapshot, or returns null to ignore the object. */
  readonly keep: (object: JsonObject) => K | null;
  readonly created: (now: K) => readonly DetectedChange[];
  readonly changed: (before: K, now: K) => readonly DetectedChange[];
  readonly deleted: (before: K) => readonly DetectedChange[];
  /** The last change of an object that existed before the watch began, as far as the object shows it. */
  readonly found: (now: K, object: JsonObject) => readonly DetectedChange[];
}

export interface ChangeTracker extends Sink {
  forbidden(): void;
  /** Since when no change was missed, in ms. Null before the first list, or if the bot may not watch. */
  readonly gaplessSince: number | null;
  readonly isForbidden: boolean;
}

type Add = (change: Omit<RecentChange, "firstAt" | "times">) => void;

export function trackChanges<K extends ObjectSnapshot>(
  detector: ChangeDetector<K>,
  add: Add,
  now: () => number,
): ChangeTracker {
  const kept = new Map<string, K>();
  let named: Set<string> | null = null;
  let [isFirst, isForbidden, isRefused] = [true, false, false];
  let listingSince = 0;
  let gaplessSince: number | null = null;
  /** `before` is the time of the previous write, in seconds. */
  const report = (detected: readonly DetectedChange[], object: JsonObject, before: number): void => {
    if (detected.length === 0) return;
    const writer = writerSince(object, before);
    const written = lastWritten(object);
    // A list reports changes that happened earlier; a watch reports them at once.
    const at = named !== null && written > before ? Math.min(written * 1_000, now()) : now();
    for (const { isByItself, field, ...one } of detected) {
      const by = writer.by ?? (field === undefined ? null : ownerOf(object, field));
      add({ ...placeIn(keyOf(object)), at, ...(isByItself ? nobody : { ...writer, by }), ...one });
    }
  };
  const reportDeleted = (key: string, before: K): void => {
    kept.delete(key);
    for (const one of detector.deleted(before)) add({ ...placeIn(key), at: now(), ...nobody, ...one });
  };
  const placeIn = (key: string) => {
    const [namespace = "", name = ""] = key.split("/");
    return { kind: detector.kind, namespace, name };
  };
  return {
    listing() {
      named = new Set();
      isRefused = false;
      listingSince = now();
    },
    put(object) {
      const next = detector.keep(object);
      if (next === null) return;
      const key = keyOf(object);
      const before = kept.get(key);
      kept.set(key, next);
      named?.add(key);
      if (before !== undefined) report(detector.changed(before, next), object, before.written);
      else if (isFirst) report(detector.found(next, object), object, next.written - 1);
      else report(detector.created(next), object, 0);
    },
    remove(object) {
      const key = keyOf(object);
      const before = kept.get(key);
      if (before !== undefined) reportDeleted(key, before);
    },
    listed() {
      if (isRefused) return;
      for (const [key, before] of kept) if (named?.has(key) === false) reportDeleted(key, before);
      named = null;
      [isFirst, isForbidden] = [false, false];
      gaplessSince = listingSince;
    },
    forbidden() {
      kept.clear();
      named = null;
      [isFirst, isForbidden, isRefused] = [true, true, true];
      gaplessSince = null;
    },
    heard() {},
    get gaplessSince() {
      return gaplessSince;
    },
    get isForbidden() {
      return isForbidden;
    },
  };
}

const nobody = { by: null, request: null };

/** No name in Kubernetes holds a slash. Copied, since a joined text keeps its parts in memory too. */
const keyOf = (object: JsonObject): string =>
  Buffer.from(`${textAt(object, "metadata", "namespace")}/${textAt(object, "metadata", "name")}`).toString("latin1");
