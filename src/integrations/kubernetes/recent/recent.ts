// Holds the recent changes of one cluster, from this run's watches and from what an earlier run saved.
import { isJsonObject, type Json, listAt, numberAt, textAt } from "../../../core/json/json.ts";
import {
  type ChangesQuery,
  type RecentChange,
  recentChangeKinds,
  type SeenChanges,
} from "../../../core/ports/recent-changes.ts";
import { ChangeLog } from "./change-log.ts";
import { nodes } from "./nodes.ts";
import { settingsDetector } from "./settings.ts";
import {
  type AddChanges,
  type ChangeDetector,
  type ChangeTracker,
  type ObjectSnapshot,
  trackChanges,
} from "./tracker.ts";
import { workloadDetector } from "./workloads.ts";
import { WriteLog } from "./write-log.ts";

/** Server times are whole seconds, so an earlier run may have missed part of its last second. */
const roundingMs = 1_000;

export class RecentChanges {
  readonly #now: () => number;
  readonly #log: ChangeLog;
  readonly #writes: WriteLog;
  readonly #trackers = new Map<string, ChangeTracker>();
  /** The time up to which an earlier run knew every object's last change, in ms. */
  #restoredUntil = 0;

  constructor(now: () => number) {
    this.#now = now;
    this.#log = new ChangeLog(now);
    this.#writes = new WriteLog(now);
  }

  workloadSink(kind: { readonly kind: string; readonly resource: string }): ChangeTracker {
    return this.#addTracker(kind.resource, workloadDetector(kind.kind));
  }

  get watchesRollouts(): boolean {
    return this.#trackers.has("rollouts");
  }

  nodeSink(): ChangeTracker {
    return this.#addTracker("nodes", nodes);
  }

  settingSink(kind: "ConfigMap" | "Secret"): ChangeTracker {
    return this.#addTracker(`${kind.toLowerCase()}s`, settingsDetector(kind));
  }

  seen(query: ChangesQuery): Omit<SeenChanges, "asOf"> {
    const log = query.writes ? this.#writes : this.#log;
    return {
      changes: log.list(query),
      gaplessSince: this.#gaplessSince(),
      droppedUntil: log.droppedUntil,
      unwatched: [...this.#trackers].filter(([, { isForbidden }]) => isForbidden).map(([resource]) => resource),
      hidden: [],
    };
  }

  /**
   * Serializes the changes for the next run, without any object's data. `asOf` is when the cluster last answered, in
   * ms, or null.
   */
  toText(asOf: number | null): string {
    const until = this.#gaplessSince() === null ? this.#restoredUntil : Math.max(this.#restoredUntil, asOf ?? 0);
    return JSON.stringify({ until, droppedUntil: this.#log.droppedUntil, changes: this.#log.all() });
  }

  /** Call before the first list. An unreadable text counts as empty. */
  restore(text: string): void {
    const saved = parseSaved(text);
    this.#restoredUntil = numberAt(saved, 0, "until");
    this.#log.restore(listAt(saved, "changes").flatMap(parseChange), numberAt(saved, 0, "droppedUntil") || null);
  }

  #gaplessSince(): number | null {
    const watched = [...this.#trackers.values()].filter(({ isForbidden }) => !isForbidden);
    const since = watched.map(({ gaplessSince }) => gaplessSince).filter((time) => time !== null);
    return watched.length === 0 || since.length < watched.length ? null : Math.max(...since);
  }

  #addTracker<K extends ObjectSnapshot>(resource: string, detector: ChangeDetector<K>): ChangeTracker {
    const add: AddChanges = (changes) => {
      // The log lists first what was added last, and the changes of one write are to keep their order.
      for (const change of changes.filter((one) => !this.#wasRestored(one)).reverse()) this.#log.add(change);
    };
    const tracker = trackChanges(detector, add, this.#now, this.#writes);
    this.#trackers.set(resource, tracker);
    return tracker;
  }

  #wasRestored(change: Pick<RecentChange, "kind" | "namespace" | "name" | "at">): boolean {
    if (change.at + roundingMs <= this.#restoredUntil) return true;
    if (change.at >= this.#restoredUntil) return false;
    return this.#log.list({ since: change.at, namespace: null, about: [change] }).length > 0;
  }
}

function parseSaved(text: string): Json {
  try {
    return JSON.parse(text) as Json;
  } catch {
    return null;
  }
}

function parseChange(value: Json): readonly RecentChange[] {
  const what = recentChangeKinds.find((kind) => kind === textAt(value, "what"));
  const at = numberAt(value, 0, "at");
  if (!isJsonObject(value) || what === undefined || at === 0) return [];
  const textField = (name: "from" | "to") => (typeof value[name] === "string" ? { [name]: value[name] } : {});
  const texts = (name: string): readonly string[] => listAt(value, name).filter((item) => typeof item === "string");
  return [
    {
      kind: textAt(value, "kind"),
      namespace: textAt(value, "namespace"),
      name: textAt(value, "name"),
      what,
      ...textField("from"),
      ...textField("to"),
      at,
      firstAt: numberAt(value, at, "firstAt"),
      times: numberAt(value, 1, "times"),
      by: textAt(value, "by") || null,
      request: textAt(value, "request") || null,
      stamps: texts("stamps"),
      firstStamps: texts("firstStamps"),
      writtenAt: numberAt(value, 0, "writtenAt") || undefined,
      firstWrittenAt: numberAt(value, 0, "firstWrittenAt") || undefined,
    },
  ];
}
