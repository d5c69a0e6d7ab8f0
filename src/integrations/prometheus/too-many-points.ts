// Refuses a range query that gives too many values, and suggests a step that would fit.

import { retypePart } from "../../core/hint.ts";
import { fullName } from "../../core/kube/kube.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { formatDurationArg, hourMs } from "../../core/time/duration.ts";
import type { PeriodArgs } from "../../core/time/period.ts";
import { orCommands } from "../../core/verbs/command-text.ts";
import type { Target } from "../../core/verbs/params.ts";
import { formatPeriodFlags } from "../../core/verbs/period-flags.ts";
import type { ServerChoice } from "../system/choose.ts";
import { isResultTooLarge } from "./api-call.ts";
import type { Prometheus, PromqlResult, Range } from "./port.ts";

/** The limit per series; Prometheus refuses more (prometheus/web/api/v1/api.go, queryRange). */
const maxPoints = 11_000;
/** The limit for all series, at some 40 bytes a value in the 4 MB that an answer may have. */
const maxValues = 100_000;
/** The labels of a series take as much room as this many values. */
const labelsAsValues = 12;

/** The typed arguments, without the step. */
export interface TypedQuery extends ServerChoice, PeriodArgs {
  readonly query: string;
}

/** The series are counted only after the answer was too large. */
export async function queryRangeOrSuggestStep(
  prometheus: Prometheus,
  query: string,
  { range, typed }: { readonly range: Range; readonly typed: TypedQuery },
): Promise<PromqlResult | Refusal> {
  const found = await prometheus.over(query, range);
  if (!isRefusal(found) || !isResultTooLarge(found)) return found;
  // The query may end with a comment.
  const counted = await prometheus.at(`count(${query}\n)`, range.untilMs);
  const series = isRefusal(counted) ? undefined : counted.series[0]?.samples[0]?.[1];
  if (series === undefined) return found;
  const message = `This gives ${series} series, with more values than can be shown.`;
  const steps = Math.floor(maxValues / series) - labelsAsValues - 1;
  if (steps < 1) return refuse("bad-argument", message, "Name labels, or use sum(…) by (…).");
  const suggestedStepMs = roundUp(Math.max((range.untilMs - range.fromMs) / steps, 2 * range.stepMs));
  const command = formatMetricsCommand(typed, range.untilMs - range.fromMs, suggestedStepMs);
  return refuse("bad-argument", message, `Name labels, use sum(…) by (…), or type ${orCommands([command])}`);
}

export function checkPointCount(
  { title }: Prometheus,
  { fromMs, untilMs, stepMs }: Range,
  typed: TypedQuery,
): Refusal | null {
  const spanMs = untilMs - fromMs;
  const points = Math.floor(spanMs / stepMs) + 1;
  if (points <= maxPoints) return null;
  const [min, longest] = [spanMs / (maxPoints - 1), (maxPoints - 1) * stepMs];
  const suggestedStepMs = roundUp(min);
  const shorter = Math.floor(longest / unitFor(longest)) * unitFor(longest);
  const shorterCommands = hasDates(typed) ? [] : [formatMetricsCommand(typed, shorter, stepMs)];
  return refuse(
    "bad-argument",
    `This gives ${points} values of each series, and ${title} gives ${maxPoints} at most.`,
    retypePart(formatMetricsCommand(typed, spanMs, suggestedStepMs), ...shorterCommands),
  );
}

const hasDates = ({ since, until }: PeriodArgs): boolean => typeof since === "object" || until !== undefined;

function formatMetricsCommand(typed: TypedQuery, sinceMs: number, stepMs: number): string {
  const { query, target, cluster, instance } = typed;
  const place = placeWord(target);
  return [
    // A backtick or a line break can't stand between the backticks of a command.
    "metrics",
    /[`\n]/.test(query) ? "QUERY" : query,
    ...(place === null ? [] : [place]),
    ...(hasDates(typed) ? formatPeriodFlags(typed) : ["--since", formatDurationArg(sinceMs)]),
    "--step",
    formatDurationArg(stepMs),
    ...(cluster === undefined || place !== null ? [] : ["--cluster", cluster]),
    ...(instance === undefined ? [] : ["--instance", instance]),
  ].join(" ");
}

function placeWord(target: Target | undefined): string | null {
  if (target?.kind === "object") return fullName(target.object);
  return target?.kind === "namespace" ? `${target.cluster}:${target.namespace}/` : null;
}

/** Whole hours, minutes or seconds, so that people can type it. */
const unitFor = (ms: number): number => (ms >= hourMs ? hourMs : ms >= 60_000 ? 60_000 : 1_000);

const roundUp = (ms: number): number => Math.ceil(ms / unitFor(ms)) * unitFor(ms);
