// Types for the changes that the bot's watches saw in a cluster in the last day.
import { dayMs } from "../time/duration.ts";

/** How long changes are kept. */
export const recentChangesRetentionMs = dayMs;

export const recentChangeKinds = [
  "created",
  "deleted",
  "changed",
  /** `from` and `to` are images. */
  "image",
  /** The pod template, but for its images. */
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
  /** Of Helm; `to` is the release's revision. */
  "deployed",
  "failed",
  "uninstalled",
] as const;
export type RecentChangeKind = (typeof recentChangeKinds)[number];

export interface ChangedObject {
  /** As manifests say it; `HelmRelease` for what Helm keeps in Secrets or ConfigMaps. */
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
  /** The field manager that the object names; null where it does not tell. */
  readonly by: string | null;
  /** The bot's own request, where the object names it. */
  readonly request: string | null;
}

export interface ChangesQuery {
  /** In ms. */
  readonly since: number;
  /** null: the whole cluster. */
  readonly namespace: string | null;
  /** Only of these objects; absent: of all. */
  readonly about?: readonly ChangedObject[];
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
