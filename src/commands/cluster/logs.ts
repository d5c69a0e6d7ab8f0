// `logs`: shows the last log lines of a container, from a pod or from a workload's newest failing pod.

import { RE2JS } from "re2js";
import { code, message, type Part } from "../../core/messages/message.ts";
import { formatShortfall, withGapsFirst } from "../../core/messages/partial-period.ts";
import type { LogText } from "../../core/ports/clusters.ts";
import { isRefusal, type Refusal, refuse, withFixes } from "../../core/refusal.ts";
import { redact } from "../../core/secrets/secrets.ts";
import { findLogError } from "../../core/text/log-error.ts";
import { counted } from "../../core/text/plural.ts";
import { withoutColours } from "../../core/text/without-colours.ts";
import { formatDuration } from "../../core/time/duration.ts";
import { defineRead } from "../../core/verbs/action.ts";
import type { CommandContext } from "../../core/verbs/context.ts";
import { flag, onOff, parsedFlag, target, wholeNumber, withExample } from "../../core/verbs/params.ts";
import { readDuration } from "../../core/verbs/read-args.ts";
import { maxFilteredRows } from "../../core/verbs/row-limit.ts";
import { defaultTail, type LiveLog, readLiveLog } from "./logs/live-log.ts";
import { readStoredLog } from "./logs/stored-log.ts";

const sinceParam = { usage: "DURATION", summary: "how far back, for example 15m" };
const tailParam = { usage: "N", summary: "how many lines; 200 by default", min: 1, max: 5000 };

interface Facts extends LiveLog {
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
    since: parsedFlag(sinceParam, withExample("logs checkout --since 15m", readDuration)),
    grep: flag({ usage: "PATTERN", summary: "only lines that match (RE2 syntax)" }),
    previous: onOff("the log before the last restart"),
    container: flag({ usage: "CONTAINER", summary: "which container" }),
    tail: parsedFlag(tailParam, wholeNumber(tailParam)),
  },
  needs: ["clusters", "systems", "policy"],
  observe: async ({ clusters, systems, policy }, typed, context): Promise<Facts | Refusal> => {
    const { person, requestedAt } = context;
    const args = withWholeLog(typed, context);
    const liveLog = await readLiveLog(clusters, args);
    const isGone = isRefusal(liveLog) && (liveLog.code === "no-such-target" || liveLog.code === "no-logs");
    if (!isGone || args.previous) return liveLog;
    const max = args.grep === undefined && !context.isFiltered ? (args.tail ?? defaultTail) : 1_000;
    const query = { object: args.target, since: args.since, max, person, requestedAt };
    const found = await readStoredLog({ clusters, systems, policy }, query);
    if (found === null) return liveLog;
    const { pod, others, text, more, server, warnings } = found;
    return {
      pod,
      others,
      hasFailed: false,
      log: { container: "", text, more },
      kept: { why: liveLog.message, server, warnings },
    };
  },
  answer: (facts, typed, context) => {
    const [args, now] = [withWholeLog(typed, context), context.requestedAt];
    const { pod, others, log, kept, hasFailed } = facts;
    const lines = matchingLines(log.text, args.grep);
    if (isRefusal(lines)) return lines;
    const focus = hasFailed && args.grep === undefined && !context.isFiltered ? "error" : "end";
    const shown = lines.slice(-(args.tail ?? (focus === "error" ? tailWithError(lines) : defaultTail)));
    const counts = { read: splitLines(log.text).length, matching: lines.length, shown: shown.length };
    const gaps = logGaps({ ...facts, now, counts }, args.since);
    if (shown.length === 0) {
      const isUnfiltered = args.grep === undefined && args.since === undefined;
      // A longer --since would not help if the log does not even cover the requested period.
      const sinceHint = args.since !== undefined && gaps.length === 0 ? "a longer --since, " : "";
      return withFixes(
        isUnfiltered && args.previous ? [] : [isUnfiltered ? { previous: "" } : { since: null, grep: null }],
        refuse(
          "no-logs",
          `${gaps.map((gap) => `${gap} `).join("")}${pod}${log.container === "" ? "" : ` (container ${log.container})`} has ${isUnfiltered ? "logged nothing yet" : "no matching lines"}.${unsearchedNote(log, args.grep)}`,
          `Try ${sinceHint}another --grep, or --previous for the log before the last restart.`,
        ),
      );
    }
    const parts: Part[] = [
      {
        kind: "text",
        icon: "info",
        text:
          kept === undefined
            ? [code(pod), ` container ${log.container}`, args.previous ? ", before its last restart" : ""]
            : [`${kept.why} ${kept.server} has kept these lines of `, code(pod), "."],
      },
      ...(kept?.warnings ?? []).map((message): Part => ({ kind: "text", icon: "warn", text: [message] })),
      { kind: "code", text: shown.join("\n"), focus },
    ];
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
    return withGapsFirst({ ...message(`Log of ${pod}`, parts), isCut }, gaps);
  },
});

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
  readonly now: number;
  /** Numbers of lines: those that were read, those that match, and those in the answer. */
  readonly counts: { readonly read: number; readonly matching: number; readonly shown: number };
}

/** Says why the answer of `logs --since` covers less than the period that was asked for. */
export function logGaps({ log, startedAt, now, counts }: LogCoverage, askedMs: number | undefined): readonly string[] {
  if (askedMs === undefined) return [];
  const gapPrefix = `This covers less than the ${formatDuration(askedMs)} asked for`;
  if (counts.shown < counts.matching) return [`${gapPrefix}: only the last ${counted(counts.shown, "line")} fit.`];
  if (log.more) return [`${gapPrefix}: only the last ${counted(counts.read, "line")} could be read.`];
  if (startedAt === undefined || startedAt <= now - askedMs) return [];
  return [`This covers ${formatShortfall(now - startedAt, askedMs)}: the container started then.`];
}
