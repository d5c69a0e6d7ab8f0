// Says which workload each outcome is about, where one request has scaled several.

import { scalesSeveral, shortestName } from "../../changes/scaled.ts";
import type { GoalOutcome } from "../../core/ports/clusters.ts";
import { objectChanges, type Plan } from "../../core/records/plan.ts";

/** `outcomes` has one entry for each goal. */
export function withWorkloadNames(plan: Plan, outcomes: readonly GoalOutcome[]): readonly GoalOutcome[] {
  if (!scalesSeveral(plan)) return outcomes;

  const changes = objectChanges(plan.changes);
  const reached = outcomes.filter(({ kind }) => kind === "reached").length;
  const summary = `${reached} of ${outcomes.length} workloads have their replicas.`;
  if (reached === outcomes.length) return [{ kind: "reached", message: summary }];

  const open = outcomes.flatMap((outcome, index) => {
    const goal = plan.goals[index];
    if (outcome.kind === "reached") return [];
    if (goal === undefined || !("object" in goal)) return [outcome];
    return [{ ...outcome, message: `${shortestName(goal, changes)}: ${outcome.message.replace(/\.?$/, ".")}` }];
  });
  return [...open, { kind: "reached", message: summary }];
}
