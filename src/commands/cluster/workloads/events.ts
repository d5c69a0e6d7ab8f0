// Lists and formats Kubernetes events, with kubectl's sort key and counts.

import { at, type Json, numberAt, textAt } from "../../../core/json/json.ts";
import type { KubeObject, ObjectRef } from "../../../core/kube/kube.ts";
import { foldParts } from "../../../core/messages/folded.ts";
import { bold, type List, type Piece, time } from "../../../core/messages/message.ts";
import { phoneTable } from "../../../core/messages/phone-table.ts";
import type { Cluster } from "../../../core/ports/clusters.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import { counted } from "../../../core/text/plural.ts";
import { rolloutsRunning } from "../../../kubernetes/live/with-rollouts.ts";
import { formatAge } from "../../../kubernetes/print/columns.ts";

export interface EventLine {
  /** When it was last seen, and first, in ms. */
  readonly at: number;
  readonly firstAt: number;
  readonly type: string;
  readonly reason: string;
  readonly object: string;
  /** Of the object. */
  readonly kind: string;
  readonly uid: string;
  /** The component that reported it. */
  readonly source: string;
  readonly namespace: string;
  readonly count: number;
  readonly text: string;
}

export interface EventQuery {
  readonly namespace: string | null;
  readonly involved?: ObjectRef;
  /** Includes events of the objects that it owns, because most failures show on a workload's pods. */
  readonly withOwned?: true;
  readonly warningsOnly?: boolean;
}

export interface Events {
  /** Newest first. */
  readonly lines: readonly EventLine[];
  /** How many further events the server has. */
  readonly remaining: number;
}

const pageSize = 500;
/** Reading stops here: a cluster with more events has problems that no list of events explains. */
const maxPages = 20;

/**
 * Reads all pages, because the server lists by name and not by time.
 * kubectl: pkg/cmd/events/event_printer.go; sorted by series.lastObservedTime, lastTimestamp, eventTime.
 */
export async function listEvents(cluster: Cluster, query: EventQuery): Promise<Events | Refusal> {
  const kind = await cluster.kindOf("events");
  if (isRefusal(kind)) return kind;
  const coreKind = kind.group === "" ? kind : await cluster.kindOfManifest("v1", "Event");
  if (isRefusal(coreKind)) return coreKind;
  const { involved, namespace } = query;
  const isOwned =
    involved === undefined || query.withOwned !== true ? null : await ownershipTestWithRollouts(cluster, involved);
  const selector = [
    ...(involved === undefined || isOwned !== null ? [] : [eventSelector(involved)]),
    ...(query.warningsOnly === true ? ["type=Warning"] : []),
  ].join(",");
  const listQuery = {
    kind: coreKind,
    namespace,
    limit: pageSize,
    ...(selector === "" ? {} : { fieldSelector: selector }),
  };
  const lines: EventLine[] = [];
  let page = await cluster.list(listQuery);
  for (let pages = 1; !isRefusal(page); pages += 1) {
    const matching = isOwned === null ? page.items : page.items.filter((event) => isOwned(at(event, "involvedObject")));
    lines.push(...matching.map(toEventLine));
    if (page.next === undefined || pages === maxPages)
      return { lines: lines.toSorted((a, b) => b.at - a.at), remaining: page.remaining };
    page = await cluster.list({ ...listQuery, from: page.next });
  }
  return page;
}

async function ownershipTestWithRollouts(
  cluster: Cluster,
  object: ObjectRef,
): Promise<ReturnType<typeof ownershipTest>> {
  const owners = [object, ...(await rolloutsRunning(cluster, object)).map(({ ref }) => ref)];
  const tests = owners.flatMap((owner) => ownershipTest(owner) ?? []);
  return tests.length === 0 ? null : (involved) => tests.some((isOwned) => isOwned(involved));
}

/**
 * Selects by uid, to exclude an earlier object of the same name. Nodes go by name, because the kubelet gives no uid.
 */
function eventSelector({ kind, name, uid }: ObjectRef): string {
  const byName = `involvedObject.name=${name},involvedObject.kind=${kind.kind}`;
  return kind.kind === "Node" && kind.group === "" ? byName : `${byName},involvedObject.uid=${uid}`;
}

function toEventLine(event: KubeObject): EventLine {
  const lastSeenAt = firstValidTime(
    at(event, "series", "lastObservedTime"),
    at(event, "lastTimestamp"),
    at(event, "eventTime"),
    at(event, "metadata", "creationTimestamp"),
  );
  const involved = `${textAt(event, "involvedObject", "kind").toLowerCase()}/${textAt(event, "involvedObject", "name")}`;
  return {
    at: lastSeenAt,
    firstAt: firstValidTime(at(event, "firstTimestamp"), at(event, "eventTime")) || lastSeenAt,
    type: textAt(event, "type"),
    reason: textAt(event, "reason"),
    object: involved,
    kind: textAt(event, "involvedObject", "kind"),
    uid: textAt(event, "involvedObject", "uid"),
    source: textAt(event, "source", "component") || textAt(event, "reportingComponent"),
    namespace: textAt(event, "involvedObject", "namespace"),
    count: numberAt(event, numberAt(event, 1, "count"), "series", "count"),
    text: textAt(event, "message").trim(),
  };
}

function firstValidTime(...values: readonly (Json | undefined)[]): number {
  for (const value of values) {
    const time = typeof value === "string" ? Date.parse(value) : Number.NaN;
    if (!Number.isNaN(time)) return time;
  }
  return 0;
}

/** How many events are written out. The others are folded away. */
const maxEventsShown = 5;

/**
 * Renders the warnings, or the newest events if there are no warnings, and then a table of the rest. `withObjects` is for
 * events about more than one object.
 */
export function eventParts(events: readonly EventLine[], withObjects: boolean): readonly Piece[] {
  const { Warning: warnings = [], other = [] } = Object.groupBy(events, ({ type }) =>
    type === "Warning" ? type : "other",
  );
  const shown = (warnings.length > 0 ? warnings : other).slice(0, maxEventsShown);
  const rest = [...warnings, ...other].slice(shown.length);
  const objectCells = (event: EventLine): readonly string[] => (withObjects ? [formatObject(event)] : []);
  const lines = shown.flatMap((event) => renderEvent(event, objectCells(event)));
  if (rest.length === 0) return lines;
  const moreWarnings = Math.max(0, warnings.length - shown.length);
  const title = `${counted(rest.length, "more event")}${moreWarnings === 0 ? "" : `, with ${counted(moreWarnings, "warning")}`}`;
  const columns = ["REASON", "MESSAGE", ...(withObjects ? ["OBJECT"] : []), "LAST SEEN"];
  const rows = rest.map((event) => [markedReason(event), event.text, ...objectCells(event), formatLastSeen(event)]);
  return [...lines, ...foldParts(title, [phoneTable({ caption: title, columns, rows }, { verdict: ["REASON"] })])];
}

const renderEvent = (event: EventLine, labels: readonly string[]): readonly Piece[] => [
  {
    kind: "text",
    ...(event.type === "Warning" ? { icon: "warn" } : {}),
    text: [bold(formatReason(event)), `: ${event.text}`],
  },
  { kind: "small", text: [...labels.map((label) => `${label} · `), event.at === 0 ? "unknown" : time(event.at)] },
];

/** Renders all events as one list, for a pipe. It names their types, for which kubectl's users grep. */
export const eventList = (events: readonly EventLine[]): List => ({
  kind: "list",
  rows: events.map((event) => renderEvent(event, [event.type, formatObject(event)])),
  toSee: "They are older.",
});

/** Renders all events in order as one table, for programs. */
export function eventTable(events: readonly EventLine[], withObjects: boolean): readonly Piece[] {
  const columns = ["LAST SEEN", "REASON", "MESSAGE", ...(withObjects ? ["OBJECT"] : [])];
  const rows = events.map((event) => [
    formatLastSeen(event),
    markedReason(event),
    event.text,
    ...(withObjects ? [formatObject(event)] : []),
  ]);
  return [{ kind: "table", columns, rows }];
}

const formatObject = ({ namespace, object }: EventLine): string =>
  namespace === "" ? object : `${namespace}/${object}`;
const markedReason = (event: EventLine): string => `${event.type === "Warning" ? "⚠️ " : ""}${formatReason(event)}`;
const formatReason = ({ reason, count }: EventLine): string => (count > 1 ? `${reason} ×${count}` : reason || "Event");
const formatLastSeen = ({ at: ms }: EventLine): string => formatClock(ms).slice(ms === 0 ? 0 : "2026-".length);

/** As kubectl writes it: `2m (x5 over 10m)`. */
export function formatSeen({ at: lastAt, firstAt, count }: EventLine, now: number): string {
  if (lastAt === 0) return "<unknown>";
  return count > 1
    ? `${formatAge(now - lastAt)} (x${count} over ${formatAge(now - firstAt)})`
    : formatAge(now - firstAt);
}

/** Formats a time in UTC, to the second. */
export function formatClock(ms: number): string {
  return ms === 0 ? "unknown" : `${new Date(ms).toISOString().slice(0, 19).replace("T", " ")}Z`;
}

// The alphabet of generated names has no vowels and no characters that look like them (k8s.io/apimachinery pkg/util/rand).
const nameLetter = "[bcdfghjklmnpqrstvwxz2456789]";
const podSuffix = `-${nameLetter}{5}`;
/** Matches a 32-bit hash, which Kubernetes writes in decimal and then maps to the alphabet above. */
const hashSuffix = `-${nameLetter}{6,10}`;

/** Maps a workload kind to the kinds that it owns, each with the suffix that follows the workload's name. */
const owned: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  Deployment: { ReplicaSet: hashSuffix, Pod: `${hashSuffix}${podSuffix}` },
  Rollout: { ReplicaSet: hashSuffix, Pod: `${hashSuffix}${podSuffix}` },
  ReplicaSet: { Pod: podSuffix },
  DaemonSet: { Pod: podSuffix },
  StatefulSet: { Pod: "-\\d+" },
  Job: { Pod: `(-\\d+)?${podSuffix}` },
  CronJob: { Job: "-\\d+", Pod: `-\\d+${podSuffix}` },
};

/**
 * Returns a test for whether an event's `involvedObject` is the object or something that it owns; null for kinds that own
 * nothing. It compares names, because events outlive their pods, and a deleted pod has no owner references to read.
 */
export function ownershipTest({ kind, name, uid }: ObjectRef): ((involved: Json | undefined) => boolean) | null {
  const kinds = Object.hasOwn(owned, kind.kind) ? owned[kind.kind] : undefined;
  if (kinds === undefined) return null;
  const endings = new Map(Object.entries(kinds).map(([ownedKind, ending]) => [ownedKind, new RegExp(`^${ending}$`)]));
  return (involved) => {
    const [involvedKind, involvedName] = [textAt(involved, "kind"), textAt(involved, "name")];
    if (involvedKind === kind.kind) return textAt(involved, "uid") === uid;
    return involvedName.startsWith(name) && endings.get(involvedKind)?.test(involvedName.slice(name.length)) === true;
  };
}
