// Decides how an observation changes a notice: it opens, updates, ends or reopens it.
// Slack notifies nobody of an edit, so something worse than the last post gets a new message.
import { createHash } from "node:crypto";
import { mapMessage } from "../../../core/messages/map-message.ts";
import type { Notice } from "../../../core/records/watch.ts";
import { redact, redactJson } from "../../../core/secrets/secrets.ts";
import { oneLine } from "../../../core/text/one-line.ts";
import { hourMs } from "../../../core/time/duration.ts";
import type { Task } from "../loop/tasks.ts";
import type { Observation } from "../topic.ts";
import { initialNotifiedState, judgeNews } from "./needs-new-message.ts";

/** A problem that returns within this time reuses its message. That covers a crash every hour. */
const reopenWithinMs = 2 * hourMs;
const maxTitleLength = 200;
/** A dead node may affect thousands of objects. These are enough to find its incident. */
const maxAffectedObjects = 200;

/** A notice that has no place yet gets a new message. */
export type NoticeDraft = Omit<Notice, "place"> & {
  readonly place: Notice["place"] | null;
  /** The notice gets a new message in the same place as its earlier one. */
  readonly isNews?: true;
};

export const noticeId = (task: string, key: string): string =>
  `n-${createHash("sha256").update(`${task}\n${key}`).digest("hex").slice(0, 12)}`;

export const isMuted = ({ muted }: Pick<Notice, "muted">, now: number): boolean => muted !== null && muted.until > now;

/** Returns null if nothing changes. */
export function nextNotice(
  task: Task,
  before: Notice | null,
  observation: Observation,
  now: number,
): NoticeDraft | null {
  const isOpen = observation.state === "open";
  const message = observation.message === undefined ? null : mapMessage(observation.message, redact);
  if (isOpen && message === null) throw new Error(`the open observation ${observation.key} has no message`);
  const about = observation.about.slice(0, maxAffectedObjects);
  const content = {
    title: oneLine(observation.title, maxTitleLength),
    ...(observation.subject !== undefined && { subject: oneLine(observation.subject, maxTitleLength) }),
    about,
    message,
    watches: matchingWatches(task, about),
    data: observation.data === undefined ? (before?.data ?? null) : redactJson(observation.data),
    ...(observation.impact?.isIntermittent !== undefined && { isIntermittent: observation.impact.isIntermittent }),
  };
  const endedAt = isOpen ? null : (observation.endedAt ?? now);
  if (before === null || (isOpen && isTooOldToReopen(before, now))) {
    if (message === null) return null;
    const { id, channelId, cluster, topic } = task;
    const { key, state, since } = observation;
    const place = { id: noticeId(id, key), task: id, channelId, cluster, topic: topic.name, key, place: null };
    const notified = isOpen &&
      observation.impact !== undefined && { notified: initialNotifiedState(observation.impact, now) };
    return { ...place, ...content, ...notified, state, since, firstSince: since, endedAt, times: 1, muted: null };
  }
  if (before.state === "unwatched") return null;
  if (!isOpen && before.state === "open") return { ...before, ...content, state: "over", endedAt };
  const shown = isOpen || message !== null ? { ...before, ...content } : { ...before, data: content.data };
  const next = isOpen ? updateOrReopen(shown, observation, now) : shown;
  return JSON.stringify(next) === JSON.stringify(before) ? null : next;
}

/** Applies an open observation to a notice that is open, or that ended recently. */
function updateOrReopen(notice: Notice, observation: Observation, now: number): NoticeDraft {
  const verdict = observation.impact === undefined ? null : judgeNews(notice, observation.impact, now);
  const updated = { ...notice, ...(verdict && { notified: verdict.notified }) };
  // A mute applies only to what its message reported.
  const next = verdict?.isNews === true ? { ...updated, muted: null, isNews: true as const } : updated;
  if (notice.state === "open") return next;
  const since = Math.max(observation.since, notice.endedAt ?? 0);
  const count = verdict?.isNews === true ? { times: 1, firstSince: since } : { times: notice.times + 1 };
  return { ...next, ...count, state: "open", since, endedAt: null };
}

/** Whether the notice ended too long ago for anybody to see its message change. */
function isTooOldToReopen(notice: Notice, now: number): boolean {
  if (notice.state === "unwatched") return true;
  return notice.endedAt !== null && now - notice.endedAt > reopenWithinMs && !isMuted(notice, now);
}

/** Returns all of the task's watches if none names the notice's objects more specifically. */
function matchingWatches({ watches }: Task, about: Notice["about"]): readonly string[] {
  const covering = watches.filter(({ scope: { namespace, workload } }) =>
    about.some((ref) => (namespace ?? ref.namespace) === ref.namespace && (workload?.name ?? ref.name) === ref.name),
  );
  return [...new Set((covering.length > 0 ? covering : watches).map(({ id }) => id))];
}
