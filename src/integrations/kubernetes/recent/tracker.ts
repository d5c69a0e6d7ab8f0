// Detects changes in one watched collection by comparing each object with a small snapshot of it.
import type { JsonObject } from "../../../core/json/json.ts";
import { textAt } from "../../../core/json/json.ts";
import {
  type RecentChange,
  type RecentChangeKind,
  recentChangesRetentionMs,
} from "../../../core/ports/recent-changes.ts";
import { type LastWrite, lastWritten, type Writer, writerSince } from "../../../kubernetes/revisions/last-write.ts";
import { lastWriteStamps } from "../../../kubernetes/write-stamps.ts";
import { findManager } from "../../../kubernetes/writers.ts";
import type { Sink } from "../reflector.ts";
import { type DetectedWrite, findLastWrite, type WriteLog } from "./write-log.ts";

/** The fields that every snapshot has. */
export type ObjectSnapshot = LastWrite;

export interface DetectedChange extends Partial<Pick<RecentChange, "kind" | "name" | "from" | "to">> {
  readonly what: RecentChangeKind;
  /** In ms. Taken from the object if it has a time, and otherwise the moment at which it was seen. */
  readonly at?: number;
  /** The field of its spec that changed, if there is exactly one. */
  readonly field?: string;
  /** Kubernetes itself made the change, so no field manager is named. */
  readonly isByItself?: true;
}

/** Detects the changes of one kind. All functions are pure. */
export interface ChangeDetector<K extends ObjectSnapshot> {
  readonly kind: string;
  /** Takes the snapshot, or returns null to ignore the object. */
  readonly keep: (object: JsonObject, before: K | undefined) => K | null;
  readonly created: (now: K) => readonly DetectedChange[];
  readonly changed: (before: K, now: K) => readonly DetectedChange[];
  readonly deleted: (before: K) => readonly DetectedChange[];
  /** The last change of an object that existed before the watch began, as far as the object shows it. */
  readonly found: (now: K, object: JsonObject) => readonly DetectedChange[];
  /** Feeds the log of writes. If it is absent, this kind's writes are not logged. */
  readonly writes?: {
    readonly isLogged: (now: K) => boolean;
    /** `isFresh` means that the previous write was a moment ago, so its manager may have written again without a trace. */
    readonly between: (before: K, now: K, object: JsonObject, isFresh: boolean) => readonly DetectedWrite[];
    /** Whether a deletion is logged if only a list shows it, without the metadata that names the object's owner. */
    readonly isUnowned: (before: K) => boolean;
  };
}

export interface ChangeTracker extends Sink {
  forbidden(): void;
  /** Since when no change was missed, in ms. Null before the first list, or if the bot may not watch. */
  readonly gaplessSince: number | null;
  readonly isForbidden: boolean;
}

/** Takes the changes that one write made. */
export type AddChanges = (changes: readonly Omit<RecentChange, "firstAt" | "times">[]) => void;

export function trackChanges<K extends ObjectSnapshot>(
  detector: ChangeDetector<K>,
  add: AddChanges,
  now: () => number,
  writeLog: WriteLog,
): ChangeTracker {
  const snapshots = new Map<string, K>();
  let listedKeys: Set<string> | null = null;
  let [isFirst, isForbidden, isRefused] = [true, false, false];
  let listingSince = 0;
  let gaplessSince: number | null = null;
  const report = (detected: readonly DetectedChange[], object: JsonObject, before: LastWrite): void => {
    if (detected.length === 0) return;
    const writer = writerSince(object, before);
    const written = lastWritten(object);
    // A list reports changes that happened earlier; a watch reports them at once.
    const at = listedKeys !== null && (isFirst || written > before.written) ? Math.min(written * 1_000, now()) : now();
    const stamps = stampsIfRecent(object, now() - at);
    const seen = { at, stamps, writtenAt: ownWriteTime(written, before, writer) };
    const changes = detected.map(({ isByItself, field, ...change }) => {
      const by = writer.by ?? (field === undefined ? null : findManager(object, field));
      return { ...parseKey(objectKey(object)), ...seen, ...(isByItself ? noWriter : { ...writer, by }), ...change };
    });
    add(changes);
  };
  const logWrites = (object: JsonObject, before: K | undefined, next: K): void => {
    const { kind, writes } = detector;
    if (writes?.isLogged(next) !== true) return;
    const writtenAt = next.written * 1_000;
    const isFound = before === undefined && isFirst;
    if (isFound && writtenAt <= now() - recentChangesRetentionMs) return;
    const detected =
      before === undefined
        ? findLastWrite(object)
        : writes.between(before, next, object, now() - before.written * 1_000 < freshMs);
    const isLate = listedKeys !== null && next.written > (before?.written ?? 0);
    const at = isLate ? Math.min(writtenAt, now()) : now();
    for (const write of detected) writeLog.add({ kind, object, at, writtenAt, isFound }, write);
  };
  /** `last` is null if a list showed that the object is gone. */
  const reportDeleted = (key: string, before: K, last: JsonObject | null): void => {
    snapshots.delete(key);
    const { kind, writes } = detector;
    if (writes?.isLogged(before) === true && (last !== null || writes.isUnowned(before))) {
      const object = last ?? { metadata: parseKey(key) };
      writeLog.add({ kind, object, at: now(), writtenAt: before.written * 1_000, isFound: false }, deletion);
    }
    add(detector.deleted(before).map((change) => ({ ...parseKey(key), at: now(), ...noWriter, ...change })));
  };
  const parseKey = (key: string) => {
    const [namespace = "", name = ""] = key.split("/");
    return { kind: detector.kind, namespace, name };
  };
  return {
    listing() {
      listedKeys = new Set();
      isRefused = false;
      listingSince = now();
    },
    put(object) {
      const key = objectKey(object);
      const before = snapshots.get(key);
      const next = detector.keep(object, before);
      if (next === null) return;
      logWrites(object, before, next);
      snapshots.set(key, next);
      listedKeys?.add(key);
      if (before !== undefined) report(detector.changed(before, next), object, before);
      else if (isFirst) report(detector.found(next, object), object, { written: next.written, writers: "" });
      else report(detector.created(next), object, { written: 0, writers: "" });
    },
    remove(object) {
      const key = objectKey(object);
      const before = snapshots.get(key);
      if (before !== undefined) reportDeleted(key, before, object);
    },
    listed() {
      if (isRefused) return;
      for (const [key, before] of snapshots) if (listedKeys?.has(key) === false) reportDeleted(key, before, null);
      listedKeys = null;
      [isFirst, isForbidden] = [false, false];
      gaplessSince = listingSince;
    },
    forbidden() {
      snapshots.clear();
      listedKeys = null;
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

/** A write that only removes fields leaves the times as an earlier write set them. */
const ownWriteTime = (written: number, before: LastWrite, { by }: Writer): number | undefined =>
  written > before.written || by !== null ? written * 1_000 : undefined;

/** Most objects of the first list were written too long ago to be logged. */
const stampsIfRecent = (object: JsonObject, ageMs: number): readonly string[] =>
  ageMs < recentChangesRetentionMs ? lastWriteStamps(object) : [];

/** Covers the fraction of a second that managedFields drop, and the event's delivery time. */
const freshMs = 3_000;
const deletion: DetectedWrite = { what: "deleted", by: null, paths: [], isExact: true };
const noWriter = { by: null, request: null };

/** No Kubernetes name holds a slash. The key is copied, because a concatenated string keeps its parts in memory. */
const objectKey = (object: JsonObject): string =>
  Buffer.from(`${textAt(object, "metadata", "namespace")}/${textAt(object, "metadata", "name")}`).toString("latin1");
