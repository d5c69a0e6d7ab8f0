// Reads one container's log and searches it. It comes redacted, or a match would confirm a guess at a secret.

import { RE2JS } from "re2js";
import { mapInSlices, yieldToEventLoop } from "../../../core/async/event-loop.ts";
import { textAt } from "../../../core/json/json.ts";
import type { Cluster, LogText } from "../../../core/ports/clusters.ts";
import { isRefusal, type Refusal, refuseValue } from "../../../core/refusal.ts";
import type { StampedLog } from "../../../core/text/stamped-log.ts";
import type { Period } from "../../../core/time/period.ts";
import { containerStart, endedWithError } from "./containers.ts";
import { defaultTail, type LogArgs, logLimits } from "./params.ts";
import type { Source } from "./sources.ts";

export interface LogLine {
  /** As kubectl would print it, with the prefix and timestamp that were asked for. */
  readonly text: string;
  readonly stamp: string;
}

export interface SourceLog {
  readonly log: Omit<LogText, "text" | "stamps">;
  /** How many lines were read. */
  readonly read: number;
  /** Those that match --grep. */
  readonly lines: readonly LogLine[];
  /** The program that wrote the log ended with an error. */
  readonly hasFailed: boolean;
  /** When the container run that wrote the log began, in ms. Absent if unknown. */
  readonly startedAt?: number;
}

export interface LogRead {
  readonly args: LogArgs;
  readonly period: Period;
  readonly matches: Matcher | null;
  readonly isFiltered: boolean;
  readonly isMerged: boolean;
}

type Matcher = (line: string) => boolean;

export function compileGrep(pattern: string): Matcher | Refusal {
  if (!/[\\.*+?^$()[\]{}]/.test(pattern)) {
    const words = pattern.split("|");
    return (line) => words.some((word) => line.includes(word));
  }
  try {
    const compiled = RE2JS.compile(pattern);
    return (line) => compiled.matcher(line).find();
  } catch (error) {
    return refuseValue(
      pattern,
      `--grep “${pattern}” is not a valid pattern: ${error instanceof Error ? error.message : "unknown"}.`,
      "Plain words always work. Put a backslash before . ( [ * + ?",
    );
  }
}

export async function readSource(cluster: Cluster, source: Source, read: LogRead): Promise<SourceLog | Refusal> {
  const { pod, name, container } = source;
  const { args, matches } = read;
  const { fromMs, untilMs, now } = read.period;
  const raw = await cluster.logs({
    namespace: textAt(pod, "metadata", "namespace"),
    pod: name,
    podObject: pod,
    container,
    previous: args.previous,
    timestamps: read.isMerged || args.timestamps,
    tailLines: countLinesToRead(source, read),
    limitBytes: logLimits.bytes,
    ...(fromMs === 0 ? {} : { sinceSeconds: Math.max(1, Math.ceil((now - fromMs) / 1000)) }),
    ...(untilMs < now ? { untilMs } : {}),
  });
  if (isRefusal(raw)) return raw;
  const { text: _text, stamps: _stamps, ...log } = raw;
  const found = await searchLog(raw, matches);
  const prefix = args.prefix ? `[pod/${name}/${container}] ` : "";
  const run = { previous: args.previous && log.isLatestRun !== true };
  return {
    log,
    read: found.read,
    lines: found.lines.map(({ text, stamp }) => ({
      text: `${prefix}${args.timestamps ? `${stamp} ` : ""}${text}`,
      stamp,
    })),
    hasFailed: endedWithError(pod, container, run),
    ...containerStart(pod, container, run),
  };
}

/** More lines are read from a program that failed, because stack traces and shutdown notices may follow its error. */
const tailAfterFailure = 1_000;

function countLinesToRead({ pod, container }: Source, { args, isFiltered, isMerged }: LogRead): number {
  if (args.grep !== undefined) return logLimits.lines;
  if (isFiltered || (isMerged && args.since !== undefined)) return args.tail ?? logLimits.lines;
  return args.tail ?? (endedWithError(pod, container, args) ? tailAfterFailure : defaultTail);
}

export async function searchLog(log: StampedLog, matches: Matcher | null): Promise<Pick<SourceLog, "read" | "lines">> {
  await yieldToEventLoop();
  const { text, stamps } = log;
  const all = text
    .split(/\r?\n/)
    .map((line, at) => ({ text: line, stamp: stamps?.[at] ?? "" }))
    .filter((line) => line.text !== "");
  if (matches === null) return { read: all.length, lines: all };
  const hits = await mapInSlices(all, (line) => matches(line.text));
  return { read: all.length, lines: all.filter((_, at) => hits[at]) };
}
