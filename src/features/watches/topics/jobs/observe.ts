// Turns one series into an observation: it completes the runs, judges them, and finds the cause of a new failure.
import { labelsOf } from "../../../../core/kube/kube.ts";
import { notice } from "../../../../core/messages/notice.ts";
import type { Validation } from "../../../../core/records/quality.ts";
import type { Notice } from "../../../../core/records/watch.ts";
import { isRefusal } from "../../../../core/refusal.ts";
import { normalizeErrorText } from "../../../../core/text/wording.ts";
import { dayMs, minuteMs } from "../../../../core/time/duration.ts";
import type { Deps } from "../../../../dispatch/deps.ts";
import { formatValidationResult, hasPassed } from "../../../quality/model/gate.ts";
import type { Datasets } from "../../../quality/model/port.ts";
import { datasetsPort } from "../../../quality/port.ts";
import type { Impact, Observation, TopicContext } from "../../topic.ts";
import { tryRead } from "../try-read.ts";
import { includesNamespace } from "./backup-series.ts";
import { type Cause, diagnoseCommand, findCause } from "./cause.ts";
import { seriesMessage, seriesTitle } from "./render.ts";
import { hasEnded, type Run, type Series } from "./series.ts";
import { findDeletedFailure, startsWithinMs, stuckRuns } from "./unseen-runs.ts";
import { judgeSeries, type Streak } from "./verdict.ts";

/** The `data` of a notice. */
export type JobNoticeData = {
  readonly family: string;
  readonly namespace: string;
  readonly streak: Streak;
  readonly cause: Cause | null;
  readonly expires: boolean;
  /** A validation's checks failed, so a Job that succeeds is not enough. */
  readonly needsResult: boolean;
};

export const readJobNoticeData = ({ data }: Notice): JobNoticeData => data as JobNoticeData;

export interface ObserveContext {
  readonly deps: Deps;
  readonly context: TopicContext;
  readonly family: string;
  /** Uses up one of the diagnoses that a check may run, and returns false if none is left. */
  readonly mayDiagnose: () => boolean;
}

export interface SeriesObservations {
  readonly observations: readonly Observation[];
  /** When to check the series again. */
  readonly againAt: readonly number[];
}

export const retryMs = minuteMs / 2;
const noObservations: SeriesObservations = { observations: [], againAt: [] };

export async function observeSeries(observeContext: ObserveContext, read: Series): Promise<SeriesObservations> {
  const { deps, context, family } = observeContext;
  const { now, cluster } = context;
  const existing = context.notices.find(({ key }) => key === read.key);
  const open = existing?.state === "open" ? existing : undefined;
  if (open === undefined && !(await isWatched(context, read))) return noObservations;
  const before = existing === undefined ? null : readJobNoticeData(existing);
  const { namespace, kind, name } = read.source.ref;
  const hasResults = read.kind === "validation" && context.mayRead("quality", namespace);
  const seriesWithResults = hasResults ? await withResults(datasetsPort(deps, context.account), read) : "denied";
  if (seriesWithResults === "unread") return { observations: [], againAt: [now + retryMs] };
  if (seriesWithResults === "denied" && open !== undefined && before?.needsResult && read.kind === "validation")
    return noObservations;
  const listed = seriesWithResults === "denied" ? read : seriesWithResults;
  const isCounted = (run: string) => before?.streak.countedUntil.endsWith(` ${run}`) === true;
  const series = {
    ...listed,
    runs: [...listed.runs, ...(await findDeletedFailure(cluster, listed, { now, isCounted }))],
  };
  const about = [{ cluster: cluster.info.name, kind: kind.kind, namespace: namespace ?? "", name }];
  const stuck = await stuckRuns(cluster, series, now);
  const overUntil = open === undefined ? (before?.streak.last.order ?? "") : "";
  const verdict = judgeSeries(
    series,
    { streak: open === undefined ? null : readJobNoticeData(open).streak, overUntil, stuck },
    now,
  );
  const againAt = [...(verdict.againAt === null ? [] : [verdict.againAt]), ...waitingRunCheckTimes(series, now)];
  const { streak } = verdict;
  if (streak === null) return { observations: open === undefined ? [] : [endedObservation(open, open.title)], againAt };
  const isSame = open !== undefined && before?.streak.last.order === streak.last.order;
  const cause =
    isSame && before.streak.last.kind === streak.last.kind
      ? before.cause
      : await explainStreak(observeContext, series, streak);
  const needsResult = seriesWithResults !== "denied" && streak.failed > 0;
  const data: JobNoticeData = {
    family,
    namespace: namespace ?? "",
    streak,
    cause,
    expires: series.expires,
    needsResult,
  };
  const content = { title: seriesTitle(series, streak), message: seriesMessage(series, streak, cause) };
  const { since } = streak;
  const impact = streakImpact(streak, cause);
  return { observations: [{ key: series.key, state: "open", since, about, data, impact, ...content }], againAt };
}

/** More failures of one kind are counted in the message, so they have no count here. */
function streakImpact({ last }: Streak, cause: Cause | null): Impact {
  // A problem of the whole series, such as storage that is down, also explains the runs that fail next.
  if (last.kind === "trouble") return { causes: [[]] };
  if (last.kind !== "failed") return { causes: [["not started"]], lastAt: last.at };
  return { causes: [["failed", ...(cause === null ? [] : [normalizeErrorText(cause.says)])]], lastAt: last.at };
}

const waitingRunCheckTimes = ({ runs }: Series, now: number): readonly number[] =>
  runs
    .filter(({ outcome }) => outcome === "waiting")
    .map(({ startedAt }) => (startedAt + startsWithinMs > now ? startedAt : now) + startsWithinMs);

async function explainStreak({ deps, context, mayDiagnose }: ObserveContext, series: Series, { last }: Streak) {
  const command = last.kind === "blocked" ? null : diagnoseCommand(series, last);
  const diagnosis = command === null || !mayDiagnose() ? null : await tryRead(context, deps.log, command);
  const cause = diagnosis === null ? null : findCause(diagnosis);
  // An earlier failed run does not explain why this one did not start.
  const isAboutOtherRun =
    last.kind === "missed" && diagnosis?.gist?.causes?.[0]?.about[0]?.name !== series.source.ref.name;
  return isAboutOtherRun ? null : cause;
}

async function isWatched({ watches, covers }: TopicContext, { source }: Series): Promise<boolean> {
  const { kind, namespace, name } = source.ref;
  const backsUpWatchedNamespace = watches.some(
    ({ scope }) =>
      kind.group === "velero.io" &&
      scope.namespace !== null &&
      scope.workload === undefined &&
      scope.selector === undefined &&
      includesNamespace(source, scope.namespace),
  );
  return (
    backsUpWatchedNamespace ||
    covers({ kind: kind.kind, namespace: namespace ?? "", name, labels: labelsOf(source.object) })
  );
}

const endedObservation = ({ key, since, about }: Notice, title: string): Observation => ({
  key,
  state: "over",
  since,
  about,
  title,
});

/** A later run of the same name may still come within this time. */
const nextRunWaitMs = 7 * dayMs;

/** Observes an open notice whose series no longer exists. */
export function observeGone(open: Notice, now: number): readonly Observation[] {
  const { expires, streak } = readJobNoticeData(open);
  const deleted = `${open.title}, and was deleted`;
  if (!expires) return [{ ...endedObservation(open, deleted), message: notice("warn", [`${deleted}.`]) }];
  if (now - streak.last.at < nextRunWaitMs) return [];
  return [
    { ...endedObservation(open, open.title), message: notice("warn", [`${open.title}. No later run was seen.`]) },
  ];
}

const maxFindings = 3;

/**
 * Judges the runs of a validation by their results, since a Job may succeed although its checks failed. Returns
 * `denied` if the account may not read the results, and `unread` if the cluster is unreachable.
 */
async function withResults(datasets: Datasets, series: Series): Promise<Series | "denied" | "unread"> {
  const results = await datasets.validations(series.source);
  if (isRefusal(results)) return results.code === "cluster-unreachable" ? "unread" : "denied";
  const ended = results.ended.map((result) =>
    toRun(
      result,
      series.runs.find(({ name }) => name === result.job),
    ),
  );
  const unfinished = series.runs.filter((run) => !hasEnded(run) && !ended.some(({ name }) => name === run.name));
  return { ...series, runs: [...ended, ...unfinished], succeededAt: 0 };
}

/** A result holds only counts and the names of checks. */
function toRun(result: Validation, job: Run | undefined): Run {
  const findings = result.tally?.findings.slice(0, maxFindings) ?? [];
  return {
    ...job,
    name: result.job,
    outcome: hasPassed(result) ? "succeeded" : "failed",
    startedAt: result.at,
    endedAt: job?.endedAt ?? result.at,
    message: [formatValidationResult(result), ...findings.map((finding) => `• ${finding}`)].join("\n"),
  };
}
