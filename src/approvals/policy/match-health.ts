// Evaluates a rule's condition on how long new images have been healthy elsewhere. Unknown health restricts, and permits nothing.

import { getOwn } from "../../core/get-own.ts";
import type { Match } from "../../core/policy/match.ts";
import type { Question } from "../../core/policy/policy.ts";
import { formatDuration } from "../../core/time/duration.ts";
import { type Condition, makeCondition, yesOrNo } from "./condition.ts";

export function healthChecks({ healthy, notHealthy }: Match) {
  return [
    ...(healthy === undefined ? [] : [{ ...healthy, key: "healthy" } as const]),
    ...(notHealthy === undefined ? [] : [{ ...notHealthy, key: "notHealthy" } as const]),
  ];
}

function healthyMsIn({ healthyMs = {} }: Question, environment: string): number | undefined {
  return getOwn(healthyMs, environment);
}

export function healthConditions(match: Match, question: Question): readonly Condition[] {
  return healthChecks(match).map(({ key, in: environment, forMs }) => {
    const ms = healthyMsIn(question, environment);
    return makeCondition(
      `healthy in ${environment}`,
      ms === undefined ? "not known" : formatDuration(ms),
      [`${key === "healthy" ? "at least" : "less than"} ${formatDuration(forMs)}`],
      ms === undefined ? "open" : yesOrNo(key === "healthy" ? ms >= forMs : ms < forMs),
    );
  });
}

/** Text to add to the reason of a rule that denies; "" if it does not ask about health. */
export function formatHealthDenial({ notHealthy }: Match, question: Question): string {
  if (notHealthy === undefined) return "";
  const ms = healthyMsIn(question, notHealthy.in);
  if (ms === undefined) return ` The health of these images in ${notHealthy.in} is not known.`;
  if (ms === 0) return ` No healthy workload runs exactly these images in ${notHealthy.in}.`;
  return ` These images have been healthy in ${notHealthy.in} for ${formatDuration(ms)} of ${formatDuration(notHealthy.forMs)}.`;
}
