// `logs`: shows the last log lines of a container, from a pod or from a workload's newest failing pod.

import { RE2JS } from "re2js";
import { exactName, type ObjectRef } from "../../core/kube/kube.ts";
import { code, message, type Part } from "../../core/messages/message.ts";
import { formatAsked, formatShortfall, withGapsFirst, withPeriod } from "../../core/messages/partial-period.ts";
import type { LogText } from "../../core/ports/clusters.ts";
import type { PolicyView } from "../../core/ports/requests.ts";
import { isRefusal, type Refusal, refuse, withFixes } from "../../core/refusal.ts";
import { redact } from "../../core/secrets/secrets.ts";
import { findLogError } from "../../core/text/log-error.ts";
import { counted } from "../../core/text/plural.ts";
import { withoutColours } from "../../core/text/without-colours.ts";
import { formatPeriod, type Period, readPeriod } from "../../core/time/period.ts";
import { defineRead } from "../../core/verbs/action.ts";
import type { CommandContext } from "../../core/verbs/context.ts";
import { flag, onOff, parsedFlag, target, wholeNumber } from "../../core/verbs/params.ts";
import { periodFlags } from "../../core/verbs/period-flags.ts";
import { maxFilteredRows } from "../../core/verbs/row-limit.ts";
import { defaultTail, type LiveLog, readLiveLog } from "./logs/live-log.ts";
import { readStoredLog } from "./logs/stored-log.ts";

const tailParam = { usage: "N", summary: "how many lines; 200 by default", min: 1, max: 5000 };

interface Facts extends LiveLog {
  readonly period: Period;
  /** Why the cluster has no log, and which log system has one. */
  readonly kept?: { readonly why: string; readonly server: string; readonly warnings: readonly string[] };
}

export const logs = defineRead({
  name: "logs",
  usableBy: ["agents", "runbooks", "schedules"],
  shows: [],
  summary: "Show a container's log",
  examples: ["logs checkout", "logs checkout --since 15m --grep timeout", "logs pod/cart-0 -n shop --previous -c app"],
  params: {
    target: target({
      kinds: ["deployments.apps", "statefulsets.apps", "daemonsets.apps", "pods", "jobs.batch", "replicasets.apps"],
      scope: "object",
      summary: "a pod or a workload",
      mayBeGone: true,
    }),
    ...periodFlags({ note: "the whole log by default", example: "logs checkout --since 15m" }),
    grep: flag({ usage: "PATTERN", summary: "only lines that match (RE2 syntax)" }),
    previous: onOff("the log before the last restart"),
    container: flag({ usage: "CONTAINER", summary: "which container" }),
    tail: parsedFlag(tailParam, wholeNumber(tailParam)),
  },
  needs: ["clusters", "systems", "policy"],
  observe: async ({ clusters, systems, policy }, typed, context): Promise<Facts | Refusal> => {
    const { person, requestedAt } = context;
    const args = withWholeLog(typed, context);
    const period = readPeriod(args, { now: requestedAt, zone: person.zone });
    if (isRefusal(period)) return period;
    const mayName = (container: string) => allowsContainer(policy, { ...typed, container }, context);
    const read = await readLiveLog(clusters, { ...args, period, mayName });
    const liveLog = isRefusal(read) ? read : { ...read, period };
    const isGone = isRefusal(liveLog) && (liveLog.code === "no-such-target" || liveLog.code === "no-logs");
    const isTooYoung = !isRefusal(read) && period.untilMs < period.now && (read.startedAt ?? 0) >= period.untilMs;
    if (!(isGone || isTooYoung) || args.previous) return liveLog;
    const max = args.grep === undefined && !context.isFiltered ? (args.tail ?? defaultTail) : 1_000;
    const query = { object: args.target, period, max, person };
    const found = await readStoredLog({ clusters, systems, policy }, query);
    if (found === null) return liveLog;
    const { pod, others, text, more, server, warnings } = found;
    return {
      pod,
      others,
      period,
      hasFailed: false,
      log: { container: "", text, more },
      kept: {
        why: isRefusal(liveLog) ? liveLog.message : "The container started after this period.",
        server,
        warnings,
      },
    };
  },
  answer: (facts, typed, context) => {
    const args = withWholeLog(typed, context);
    const { pod, others, log, kept, hasFailed, period, restartNote } = facts;
    const lines = matchingLines(log.text, args.grep);
    if (isRefusal(lines)) return lines;
    const focus = hasFailed && args.grep === undefined && !context.isFiltered ? "error" : "end";
    const shown = lines.slice(-(args.tail ?? (focus === "error" ? tailWithError(lines) : defaultTail)));
    const counts = { read: splitLines(log.text).length, matching: lines.length, shown: shown.length };
    const gaps = logGaps({ ...facts, counts }, period);
    if (shown.length === 0) {
      const isUnfiltered = args.grep === undefined && (args.since ?? args.until) === undefined;
      const when = period.zone === null ? "" : ` in this period: ${formatPeriod(period)}`;
      // A longer --since would not help if the log does not even cover the requested period.
      const sinceHint = args.since !== undefined && gaps.length === 0 ? "a longer --since, " : "";
      return withFixes(
        isUnfiltered && args.previous
          ? []
          : [isUnfiltered ? { previous: "" } : { since: null, until: null, grep: null }],
        refuse(
          "no-logs",
          `${gaps.map((gap) => `${gap} `).join("")}${pod}${log.container === "" ? "" : ` (container ${log.container})`} has ${isUnfiltered ? "an empty log" : "no matching lines"}${when}.${unsearchedNote(log, args.grep)}`,
          `Try ${sinceHint}another --grep, or --previous for the log before the last restart.${formatElsewhere(facts)}`,
        ),
      );
    }
    const parts: Part[] = [
      {
        kind: "text",
        icon: "info",
        text:
          kept === undefined
            ? [code(pod), ` container ${log.container}`, args.previous ? formatEarlierRun(log) : ""]
            : [`${kept.why} ${kept.server} has kept these lines of `, code(pod), "."],
      },
      ...(kept?.warnings ?? []).map((message): Part => ({ kind: "text", icon: "warn", text: [message] })),
      { kind: "code", text: shown.join("\n"), focus },
    ];
    if (restartNote) parts.push({ kind: "small", text: [restartNote] });
    if (others > 0)
      parts.push({
        kind: "small",
        text: [
          `Shown: the pod ${kept === undefined ? "with most trouble" : "that wrote last"}, of ${others + 1}. To see another one, name it.`,
        ],
      });
    if (log.more || shown.length < lines.length)
      parts.push({
        kind: "small",
        text: ["There are more lines. To choose others: --tail, --since or --grep"],
      });
    if (log.shortened !== undefined) parts.push({ kind: "small", text: [shortenedNote(log.shortened)] });
    const isCut = log.more || shown.length < lines.length;
    return withGapsFirst(withPeriod({ ...message(`Log of ${pod}`, parts), isCut }, period), gaps);
  },
});

/** A rule may deny the log of one container, so the bot must not choose that one for the person. */
async function allowsContainer(
  policy: PolicyView,
  { target: object, ...flags }: { readonly target: ObjectRef; readonly container: string },
  { person }: CommandContext,
): Promise<boolean> {
  const given = Object.entries(flags).filter(([, value]) => ["string", "number"].includes(typeof value));
  const args = {
    ...Object.fromEntries(given.map(([key, value]) => [key, String(value)])),
    target: exactName(object),
    previous: "",
  };
  const question = await policy.simulate(
    { verb: "logs", target: { kind: "object", object }, args, gains: null },
    person,
  );
  const decision = isRefusal(question) ? question : await policy.decide(question);
  return decision.kind === "allow";
}

const formatEarlierRun = ({ isLatestRun }: LogText): string =>
  isLatestRun ? ", its latest run, which has ended" : ", before its last restart";

/** Says where else the missing lines may be. */
const formatElsewhere = ({ kept, restartNote = "" }: Facts): string =>
  kept === undefined ? ` A node serves only its newest log file, usually up to 10 MiB. ${restartNote}`.trimEnd() : "";

/** A pipe searches as many lines as --grep does. */
function withWholeLog<A extends { readonly tail: number | undefined }>(args: A, { isFiltered }: CommandContext): A {
  return isFiltered ? { ...args, tail: args.tail ?? maxFilteredRows } : args;
}

const linesBeforeError = 20;

/** Returns the default number of lines, or more if those would not reach back to the error. */
function tailWithError(lines: readonly string[]): number {
  const error = findLogError(lines);
  return Math.max(defaultTail, error === null ? 0 : lines.length - error.at + linesBeforeError);
}

const shortenedNote = (count: number): string => `Of ${counted(count, "very long line")}, only the start was read.`;

/** Says which part of the log was not searched, because “no matching lines” is true only of the part that was read. */
function unsearchedNote({ text, more, shortened }: LogText, pattern: string | undefined): string {
  if (pattern === undefined) return "";
  const olderLinesNote = more ? ` Only its last ${counted(splitLines(text).length, "line")} could be searched.` : "";
  return shortened === undefined ? olderLinesNote : `${olderLinesNote} ${shortenedNote(shortened)}`;
}

/** Strips colour codes, which programs put even inside words and nobody searches for. */
function splitLines(text: string): readonly string[] {
  const plain = withoutColours(text);
  return plain.split(/\r*\n/).filter((line) => line !== "");
}

function matchingLines(text: string, pattern: string | undefined): readonly string[] | Refusal {
  if (pattern === undefined) return splitLines(text);
  // Otherwise a match would tell whether a guess at a secret is right.
  const lines = splitLines(redact(withoutColours(text)));
  try {
    const compiled = RE2JS.compile(pattern);
    return lines.filter((line) => compiled.matcher(line).find());
  } catch (error) {
    return refuse(
      "bad-argument",
      `--grep “${pattern}” is not a valid pattern: ${error instanceof Error ? error.message : "unknown"}.`,
      "Plain words always work. Put a backslash before . ( [ * + ?",
    );
  }
}

interface LogCoverage extends Pick<LiveLog, "log" | "startedAt"> {
  /** Numbers of lines: those that were read, those that match, and those in the answer. */
  readonly counts: { readonly read: number; readonly matching: number; readonly shown: number };
}

/** Says why the answer of `logs --since` covers less than the period that was asked for. */
export function logGaps({ log, startedAt, counts }: LogCoverage, period: Period): readonly string[] {
  if (period.fromMs === 0 && period.zone === null) return [];
  const gapPrefix = `This covers less than ${formatAsked(period)}`;
  if (log.endsEarly) return [`${gapPrefix}: the log is too long to read up to its end. Give a later --since.`];
  if (counts.shown < counts.matching) return [`${gapPrefix}: only the last ${counted(counts.shown, "line")} fit.`];
  if (log.more) return [`${gapPrefix}: only the last ${counted(counts.read, "line")} could be read.`];
  if (startedAt === undefined || startedAt <= (period.fromMs || period.untilMs)) return [];
  return [`This covers ${formatShortfall(startedAt, period)}: the container started then.`];
}
