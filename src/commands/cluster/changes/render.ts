// Renders the answer of `changes`: one line per change or bot request, and notes on what may be missing.

import { requesterText, stateOf } from "../../../changes/render/request.ts";
import { fieldManager } from "../../../core/kube/kube.ts";
import {
  bold,
  code,
  type Message,
  message,
  type Part,
  type Piece,
  type Text,
  time,
} from "../../../core/messages/message.ts";
import type { RecentChange, SeenChanges } from "../../../core/ports/recent-changes.ts";
import type { Refusal } from "../../../core/refusal.ts";
import { counted } from "../../../core/text/plural.ts";
import { visible } from "../../../core/text/visible.ts";
import { formatDurationArg } from "../../../core/time/duration.ts";
import type { BotChange, BotChanges } from "./bot-changes.ts";
import { formatRecentChange } from "./format-change.ts";

interface Line {
  readonly at: number;
  readonly text: Text;
}

export function render(facts: Facts): Message | Refusal {
  const { where, since, until, seen, own } = facts;
  const ofRequest = new Map(own.requests.map((one) => [one.request.id as string, [] as RecentChange[]]));
  const others: RecentChange[] = [];
  for (const change of seen.changes) (ofRequest.get(requestOf(change, own.requests) ?? "") ?? others).push(change);
  const lines: Line[] = [
    ...others.map((change) => ({ at: change.at, text: changeText(change, facts) })),
    ...own.requests.map((one) => ({ at: one.at, text: requestText(one, ofRequest.get(one.request.id) ?? []) })),
  ].sort((a, b) => b.at - a.at);
  const back = `in the last ${formatDurationArg(until - since)}`;
  const notes = notesOf(facts).map((text): Part => ({ kind: "small", text }));
  if (lines.length === 0)
    return message(`No changes to ${where} ${back}.`, [
      { kind: "text", icon: "info", text: [`No changes to ${where} were seen ${back}.`] },
      ...notes,
    ]);
  const rows = lines.map(({ at, text }): readonly Piece[] => [{ kind: "text", text: [time(at), " · ", ...text] }]);
  const count = counted(lines.length, "change");
  return message(`${count} to ${where} ${back}`, [
    { kind: "list", rows, toSee: "To see fewer, name a workload, or add a shorter --since." },
    ...notes,
  ]);
}

/** A write begins a moment after its request does, and clocks differ. */
const aroundMs = 5_000;

/**
 * Finds the request behind a change: the one that the object names, or else by object and time if no other author is
 * named, as with a scaling or a deletion.
 */
function requestOf(change: RecentChange, own: readonly BotChange[]): string | null {
  if (change.request !== null) return change.request;
  const isNobodys = change.by === null && (change.what === "deleted" || change.what === "changed");
  if (change.by !== fieldManager && !isNobodys) return null;
  const found = own.find(
    ({ request, at, objects }) =>
      change.at > at - aroundMs &&
      change.at < (request.endedAt ?? Number.POSITIVE_INFINITY) + aroundMs &&
      objects.some(
        ({ kind, namespace, name }) =>
          kind.kind === change.kind && name === change.name && (namespace ?? "") === change.namespace,
      ),
  );
  return found?.request.id ?? null;
}

function changeText(change: RecentChange, { isWide }: Facts): Text {
  const { kind, namespace, name, times, firstAt, by, request } = change;
  const place = isWide && namespace !== "" ? `${namespace}/` : "";
  const word = kind === "HelmRelease" ? "Helm release" : kind;
  return [
    `${word} `,
    bold(`${place}${name}`),
    ` ${formatRecentChange(change)}`,
    ...(times === 1 ? [] : [`, ${times} times since `, time(firstAt)]),
    ...(request !== null ? [", by request ", code(request)] : by === null ? [] : [`, by ${visible(by)}`]),
  ];
}

function requestText({ request }: BotChange, changes: readonly RecentChange[]): Text {
  const images = changes.filter(({ what }) => what === "image").map(({ from, to }) => `${from} → ${to}`);
  return [
    visible(request.plan.title),
    ...(images.length === 0 ? [] : [` (${[...new Set(images)].join(", ")})`]),
    ", by ",
    ...requesterText(request.requester),
    " ",
    code(request.id),
    ...(request.state === "done" ? [] : [`. It ${stateOf(request)}.`]),
  ];
}

/** A reopened watch delivers what was missed. */
const lateMs = 60_000;

function notesOf({ since, until, seen, own }: Facts): readonly Text[] {
  const { gaplessSince, asOf, droppedUntil, unwatched, hidden } = seen;
  const notes: Text[] = [];
  if (gaplessSince === null) notes.push(["The bot has just begun to watch this cluster: changes may be missing."]);
  else
    notes.push([
      "Seen without a gap since ",
      time(Math.max(gaplessSince, droppedUntil ?? 0)),
      ...(Math.max(gaplessSince, droppedUntil ?? 0) > since ? [". Before that, changes may be missing."] : ["."]),
    ]);
  if (asOf !== null && until - asOf > lateMs)
    notes.push(["The cluster does not answer: changes since ", time(asOf), " are missing."]);
  if (droppedUntil !== null && droppedUntil > since)
    notes.push(["There were too many changes: the oldest are no longer kept."]);
  if (unwatched.length > 0)
    notes.push([
      `The bot may not watch ${unwatched.join(" and ")}${unwatched.includes("secrets") ? ", where Helm keeps its releases" : ""}.`,
    ]);
  if (hidden.length > 0) notes.push([`You may not list: ${hidden.join(", ")}. Changes of these may be missing.`]);
  if (own.lookedBackTo !== null) notes.push(["Requests from before ", time(own.lookedBackTo), " were not looked at."]);
  notes.push(["Other kinds, such as Services, and the contents of ConfigMaps and Secrets are not watched."]);
  return notes;
}

export interface Facts {
  readonly where: string;
  /** In ms. */
  readonly since: number;
  readonly until: number;
  readonly seen: SeenChanges;
  readonly own: BotChanges;
  /** The answer spans namespaces, so names are shown with theirs. */
  readonly isWide: boolean;
}
