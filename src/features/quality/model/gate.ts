// Decides whether a dataset's quality gate is open. Only a recent validation that passed opens it. Pure.
import { textAt } from "../../../core/json/json.ts";
import type { Tally, Validation } from "../../../core/records/quality.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import { formatKubectlAge } from "../../../core/time/format-age.ts";
import { readDuration } from "../../../core/verbs/read-args.ts";
import { datasetAnnotation, isQuarantined, maxAgeAnnotation, quoted } from "./dataset.ts";
import type { Dataset, Validations } from "./port.ts";
import { clockToleranceMs } from "./readers/read-log.ts";

/** The worst first. */
export const gateStates = ["quarantined", "failed", "no result", "stale", "unknown", "running", "passed"] as const;
type GateState = (typeof gateStates)[number];

export interface Gate {
  /** The gate is open only in the state `passed`. */
  readonly state: GateState;
  /** Whole sentences, without the names of checks. */
  readonly message: string;
}

/** A nightly validation may be two hours late. */
const defaultMaxAge = "26h";

export const hasPassed = ({ tally, trouble }: Validation): boolean =>
  trouble === null && tally !== null && tally.failed === 0;

const totalChecks = ({ passed, warned, failed }: Tally): number => passed + warned + failed;
export const qualityScore = (tally: Tally): number => tally.passed / totalChecks(tally);
/** Rounded down, so that 100% means all. */
export const passedPercent = (tally: Tally): number => Math.floor((tally.passed * 100) / totalChecks(tally));

export function formatValidationResult({ tally, trouble }: Validation): string {
  if (tally === null) return trouble ?? "";
  const others = [
    tally.failed > 0 ? `, ${tally.failed} failed` : "",
    tally.warned > 0 ? `, ${tally.warned} warned` : "",
  ];
  const counts = `Score ${passedPercent(tally)}%: ${tally.passed} of ${totalChecks(tally)} checks passed${others.join("")}.`;
  return trouble === null ? counts : `${counts} ${trouble}`;
}

export function evaluateGate(dataset: Dataset, validations: Validations | Refusal, now: number): Gate {
  if (isQuarantined(dataset)) return { state: "quarantined", message: "It is in quarantine." };
  if (isRefusal(validations)) return { state: "unknown", message: validations.message };
  const [last] = validations.ended;
  if (validations.running !== null) return { state: "running", message: `Job ${validations.running} has not ended.` };
  if (last === undefined) return { state: "no result", message: "No validation was found." };
  if (hasLostRun(dataset, last))
    return { state: "no result", message: "A later validation was deleted before anybody read its result." };
  if (!hasPassed(last))
    return { state: last.tally === null ? "no result" : "failed", message: formatValidationResult(last) };
  return checkFreshness(dataset, last, now) ?? { state: "passed", message: formatValidationResult(last) };
}

/** The clocks of the controller and the API server may differ. Two starts are at least a minute apart. */
const skewMs = 30_000;

/** The CronJob records its last start, even after that Job is deleted. */
const hasLostRun = ({ object }: Dataset, last: Validation): boolean =>
  Date.parse(textAt(object, "status", "lastScheduleTime")) > last.at + skewMs;

function checkFreshness(dataset: Dataset, last: Validation, now: number): Gate | null {
  const maxAge = datasetAnnotation(dataset, maxAgeAnnotation) || defaultMaxAge;
  const ms = readDuration(maxAge);
  if (isRefusal(ms))
    return {
      state: "unknown",
      message: `${maxAgeAnnotation} is ${quoted(maxAge)}, not a duration like 90m, 6h or 7d.`,
    };
  if (last.at > now + clockToleranceMs)
    return { state: "unknown", message: "The last validation is dated in the future." };
  if (now - last.at <= ms) return null;
  return {
    state: "stale",
    message: `The last validation is ${formatKubectlAge(now - last.at)} old. The limit is ${maxAge}.`,
  };
}
