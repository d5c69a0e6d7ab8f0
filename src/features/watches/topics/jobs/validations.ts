// Judges the runs of a validation by their results: a Job may succeed although its checks failed.
import type { Validation } from "../../../../core/records/quality.ts";
import { isRefusal } from "../../../../core/refusal.ts";
import { formatValidationResult, hasPassed } from "../../../quality/model/gate.ts";
import type { Datasets } from "../../../quality/model/port.ts";
import { hasEnded, type Run, type Series } from "./series.ts";

const maxFindings = 3;

/** `denied`: the account may not read the results. `unread`: it could not just now. */
export async function withResults(datasets: Datasets, series: Series): Promise<Series | "denied" | "unread"> {
  const results = await datasets.validations(series.source);
  if (isRefusal(results)) return results.code === "cluster-unreachable" ? "unread" : "denied";
  const ended = results.ended.map((one) =>
    runOf(
      one,
      series.runs.find(({ name }) => name === one.job),
    ),
  );
  const unfinished = series.runs.filter((run) => !hasEnded(run) && !ended.some(({ name }) => name === run.name));
  return { ...series, runs: [...ended, ...unfinished], succeededAt: 0 };
}

/** A result holds only counts and the names of checks. */
function runOf(result: Validation, job: Run | undefined): Run {
  const findings = result.tally?.findings.slice(0, maxFindings) ?? [];
  return {
    ...job,
    name: result.job,
    outcome: hasPassed(result) ? "succeeded" : "failed",
    startedAt: result.at,
    endedAt: job?.endedAt ?? result.at,
    says: [formatValidationResult(result), ...findings.map((one) => `• ${one}`)].join("\n"),
  };
}
