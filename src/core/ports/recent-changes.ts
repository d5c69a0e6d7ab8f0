// Types for the changes that the bot's watches saw in a cluster in the last day.
import type { JsonObject } from "../json/json.ts";
import { dayMs } from "../time/duration.ts";

/** How long changes are kept. */
export const recentChangesRetentionMs = dayMs;

export const recentChangeKinds = [
  "created",
  "deleted",
  "changed",
  /** `from` and `to` are images. */
  "image",
  /** The pod template changed, apart from its images. */
  "template",
  "restarted",
  /** `from` and `to` are numbers of replicas; `from` is absent where it was not seen. */
  "scaled",
  "paused",
  "resumed",
  "cordoned",
  "uncordoned",
  "not-ready",
  "ready",
  /** A Helm release. `to` is its revision. */
  "deployed",
  "failed",
  "uninstalled",
] as const;
export type RecentChangeKind = (typeof recentChangeKinds)[number];

export interface ChangedObject {
  /** The kind as in manifests. `HelmRelease` stands for Helm's release data in Secrets or ConfigMaps. */
  readonly kind: string;
  /** "" for kinds that are in no namespace. */
  readonly namespace: string;
  readonly name: string;
}

export interface RecentChange extends ChangedObject {
  readonly what: RecentChangeKind;
  readonly from?: string;
  readonly to?: string;
  /** The last time, in ms. */
  readonly at: number;
  readonly firstAt: number;
  /** How often it happened from `firstAt` to `at`. Repeated writes count as one change. */
  readonly times: number;
  /** The field manager that the object names, or null if it names none. */
  readonly by: string | null;
  /** The bot's own request, where the object names it. */
  readonly request: string | null;
  /** What identifies the last write, and the first of several. See `kubernetes/write-stamps.ts`. */
  readonly stamps?: readonly string[];
  readonly firstStamps?: readonly string[];
  /** The second that the object names for the last write, and for the first of several, in ms. `at` may be later. */
  readonly writtenAt?: number | undefined;
  readonly firstWrittenAt?: number | undefined;
  /** Only in the answer to a query for `writes`. */
  readonly write?: WriteDetails;
}

export interface WriteDetails {
  /** The first of its `fieldCount` paths. Never values. */
  readonly fields: readonly string[];
  readonly fieldCount: number;
  /** false: these are the fields that the manager owns, and it changed at least one of them. */
  readonly isExact: boolean;
  /** The change predates the bot's watch, and is the last one that the object's metadata shows. */
  readonly isFound: boolean;
  /** The latest time in the object's managedFields, in ms. */
  readonly writtenAt: number;
  /** The metadata that tells the object's version, labels, owners and managers. */
  readonly outline: JsonObject;
}

export interface ChangesQuery {
  /** In ms. */
  readonly since: number;
  /** null: the whole cluster. */
  readonly namespace: string | null;
  /** Limits the result to these objects. */
  readonly about?: readonly ChangedObject[];
  /** Returns each write that no well-known controller made, instead of the changes. Writes are lost in a restart. */
  readonly writes?: true;
}

export interface SeenChanges {
  /** The newest first. */
  readonly changes: readonly RecentChange[];
  /** Since when every change was seen, in ms. null until the watches have begun. */
  readonly gaplessSince: number | null;
  /** When the cluster last answered, in ms. null before its first answer. */
  readonly asOf: number | null;
  /** Changes up to then were dropped, since there were too many; null when none were. */
  readonly droppedUntil: number | null;
  /** Resources that the bot may not watch, such as `secrets`. */
  readonly unwatched: readonly string[];
  /** Resources that the caller may not list, there or in all of the cluster. */
  readonly hidden: readonly string[];
}
