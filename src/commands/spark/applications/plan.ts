// Shared code of the Spark change verbs: RBAC rules, goals, and the equivalent `apply` and `delete` commands.

import { canonicalJson } from "../../../core/json/digest.ts";
import { type JsonObject, mapAt } from "../../../core/json/json.ts";
import { exactName, fullName, type KubeObject, type ObjectRef, typedName } from "../../../core/kube/kube.ts";
import type { RiskFact } from "../../../core/policy/risk.ts";
import type { Draft, Goal, Invocation } from "../../../core/records/plan.ts";
import type { AccessRule } from "../../../core/verbs/action.ts";
import { type SparkExpected, sparkJudge } from "../../../kubernetes/judges/spark.ts";
import type { Live } from "../../../kubernetes/live/live.ts";
import { noNeighbours } from "../../../kubernetes/live/neighbours.ts";
import { ownershipFacts } from "../../../kubernetes/ownership.ts";
import { isSchedule, isSuspended, runSpecOf, sparkGroup } from "../../../kubernetes/spark/application.ts";
import { runSize } from "../../../kubernetes/spark/size.ts";
import { appState, hasEnded, submissionId } from "../../../kubernetes/spark/state.ts";

export const sparkAppAccess = (...verbs: readonly string[]): AccessRule => ({
  group: sparkGroup,
  resource: "sparkapplications",
  verbs,
});

export const sparkPatchAccess: readonly AccessRule[] = [
  sparkAppAccess("patch"),
  { group: sparkGroup, resource: "scheduledsparkapplications", verbs: ["patch"] },
];

type Unnamed<T> = T extends unknown ? Omit<T, "name"> : never;

export function runGoal(object: ObjectRef, expected: Unnamed<SparkExpected>): Goal {
  return { kind: "status", object, judge: sparkJudge.name, expected: { ...expected, name: typedName(object) } };
}

export const asApply = ({ cluster, namespace }: ObjectRef): Invocation => ({
  verb: "apply",
  args: { cluster, ...(namespace === null ? {} : { namespace }) },
});

export const asDelete = (ref: ObjectRef): Invocation => ({ verb: "delete", args: { target: exactName(ref) } });

export const ownerRisks = ({ object, ref }: Live): readonly RiskFact[] =>
  ownershipFacts(object, fullName(ref), noNeighbours);

export const statusHint = (ref: ObjectRef): string => `Its state: \`/ops spark status ${typedName(ref)}\``;

export const lostWorkNote = "The current run is stopped. Its work is lost, and what it has written stays.";
export const unacknowledgedNote = "The operator does not acknowledge this. The bot confirms only that it is stored.";

/** The part of the spec whose change makes the operator restart the application. Source: its event_filter.go. */
function restartTriggerSpec(object: JsonObject): string {
  const { suspend: _suspend, timeToLiveSeconds: _time, ...others } = mapAt(object, "spec");
  return canonicalJson(others);
}

/** Returns the goals and notes with which `apply` verifies an application or a schedule. */
export function appliedGoal(
  ref: ObjectRef,
  live: KubeObject | null,
  after: KubeObject,
): Pick<Draft, "goals" | "notes"> {
  const { misread } = runSize(runSpecOf(after));
  const withGoal = (goal: Goal, ...notes: readonly string[]) => ({ goals: [goal], notes: [...misread, ...notes] });
  const presentGoal: Goal = { kind: "present", object: ref };
  if (isSchedule(after))
    return live === null && !isSuspended(after)
      ? withGoal(runGoal(ref, { until: "scheduled" }))
      : withGoal(presentGoal, unacknowledgedNote);
  const isRestarted = live === null || restartTriggerSpec(live) !== restartTriggerSpec(after);
  if (!isRestarted && (hasEnded(live) || isSuspended(live) === isSuspended(after))) return withGoal(presentGoal);
  const lostWorkNotes = live === null || hasEnded(live) || isSuspended(live) ? [] : [lostWorkNote];
  if (isSuspended(after)) return withGoal(runGoal(ref, { until: "suspended", isRestarted }), ...lostWorkNotes);
  // The operator never saw the suspension, so it has nothing to start.
  if (!isRestarted && !appState(live).startsWith("SUSPEND")) return withGoal(presentGoal);
  const from = live === null ? "" : submissionId(live);
  return withGoal(runGoal(ref, { until: "running", from }), `${ref.name} starts a new run.`, ...lostWorkNotes);
}
