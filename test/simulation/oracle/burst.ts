// A burst as the oracle gets it, and the questions that several checks ask of it.

import { minuteMs } from "../../../src/core/time/duration.ts";
import type { Post } from "../bot/chat.ts";
import type { App } from "../outside/apps.ts";
import type { Change, Harm, Span, Truth, Write } from "../truth.ts";

export interface Burst {
  readonly app: App;
  readonly truth: Truth;
  readonly posts: readonly Post[];
  readonly faults: readonly string[];
  /** What people and the world did, for the timeline. */
  readonly notes: readonly (readonly [number, string])[];
  readonly endedAt: number;
}

/** What is wrong, and the change that it is about. */
export type Findings = Iterable<readonly [string, Change]>;
export type Written = Change & { readonly writtenAt: number };

/** What “at once” may take. */
export const atOnceMs = 65_000;
/** Harm that lasts this long must have been told, or undone. */
export const noticeMs = 4 * minuteMs;

/** The wording that the oracle knows. */
export const words = {
  promisesUndo: /Undo if worse(:| until)/,
  promisesReturn: /Then the bot /,
  warns: /\[(warn|stop)\]|Worse|Needs a look|Not better|Automatic undo|NOT /,
  candidates: /Possible causes/,
  undoCard: /Automatic undo/,
  verified: /\b[Dd]one and verified/,
  returnVerified: /Returned and verified/,
  routine: /\b[Dd]one and verified|^\[ok\]/,
};

export const written = ({ truth }: Burst, kind?: Change["kind"]): readonly Written[] =>
  truth.changes.filter(
    (change): change is Written => change.writtenAt !== undefined && (kind ?? change.kind) === change.kind,
  );

/** `ms` after `from`. If the bot is down in between, the time starts again when it is back. */
export function deadline({ truth }: Burst, from: number, ms: number): number {
  const down = truth.downtimes.findLast((span) => overlaps(span, { from, until: from + ms }));
  return (down?.until ?? from) + ms;
}

export const overlaps = (a: Span, b: Span): boolean => a.from <= b.until && b.from <= a.until;

export const cardsOf = ({ posts }: Burst, { request }: Change): readonly Post[] =>
  posts.filter(({ key }) => key.startsWith(`card:${request}`));

export const cardAt = (burst: Burst, change: Change, time: number): string =>
  cardsOf(burst, change).findLast(({ at }) => at <= time)?.text ?? "";

/** The notifications of its requester, without those that only say that all went well. */
export function callsTo({ posts }: Burst, { userId = "" }: Change, { from, until }: Span): readonly Post[] {
  const isCall = ({ text, key }: Post) =>
    key.startsWith("card:") ? words.undoCard.test(text) : words.warns.test(text) || !words.routine.test(text);
  return posts.filter((post) => post.at >= from && post.at <= until && post.notifies.includes(userId) && isCall(post));
}

export const warningsTo = (burst: Burst, change: Change, span: Span): readonly Post[] =>
  callsTo(burst, change, span).filter(({ text }) => words.warns.test(text));

export const writeOf = ({ truth }: Burst, change: Change, role: Write["role"]): Write | undefined =>
  truth.writes.find((write) => write.change === change && write.role === role);

/** The first write of somebody else to the change's field. */
export const overwriteOf = ({ truth }: Burst, change: Written): Write | undefined =>
  truth.writes.find(
    (write) => write.change !== change && write.object === change.object && write.before[change.field] === change.value,
  );

export const recreationAfter = ({ truth, app }: Burst, { writtenAt }: Written): Write | undefined =>
  truth.writes.find(({ at, object, after }) => at >= writtenAt && object === app.name && "uid" in after);

export const pauseOf = ({ truth }: Burst): Write | undefined =>
  truth.writes.find(({ after }) => after.paused === "true");

/** The app's harms that people must hear of: all but a slight rise of errors. */
export const harmsOf = ({ truth, app }: Burst): readonly Harm[] =>
  truth.harms.filter(
    ({ app: name, cause: { fault } }) => name === app.name && (fault?.kind !== "errors" || fault.share >= 0.1),
  );
