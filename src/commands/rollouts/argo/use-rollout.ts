// Refuses a command on a Deployment whose pods an Argo Rollout runs, and suggests the command for the Rollout.

import { retypePart } from "../../../core/hint.ts";
import { typedName } from "../../../core/kube/kube.ts";
import { type Refusal, refuse } from "../../../core/refusal.ts";
import { formatRolloutState, rolloutState } from "../../../kubernetes/argo-rollout.ts";
import { isRollout } from "../../../kubernetes/live/rollouts.ts";
import type { WorkloadWithRollouts } from "../../../kubernetes/live/with-rollouts.ts";

export const formatRunBy = ({ ref, rollouts }: WorkloadWithRollouts): string =>
  `The pods of ${typedName(ref)} are run by ${rollouts.map((rollout) => `Rollout ${rollout.ref.name}`).join(" and ")} (workloadRef).`;

/** Returns null if no Rollout refers to the workload. `rest` follows the target in the suggested command. */
export function redirectToRollout(live: WorkloadWithRollouts, verb: string, rest = ""): Refusal | null {
  if (live.rollouts.length === 0) return null;
  const choices = live.rollouts.slice(0, 3).map(({ ref }) => ({
    label: `${verb} Rollout ${ref.name}`.slice(0, 70),
    command: `${verb} ${typedName(ref)} ${rest}`.trim(),
  }));
  return refuse(
    "unsupported-strategy",
    `${formatRunBy(live)} Use ${verb} on the Rollout.`,
    retypePart(...choices.map(({ command }) => command)),
    choices,
  );
}

/** Refuses if the Rollout has not finished rolling out the template. With the code `already-so`, a runbook would continue. */
export function checkRolledOut(live: WorkloadWithRollouts): Refusal | null {
  const { ref, rollouts } = live;
  const unfinished = (isRollout(ref) ? [live] : rollouts).find(({ object }) => !rolloutState(object).isStable);
  if (unfinished === undefined) return null;
  return refuse(
    "not-confirmed",
    `${typedName(ref)} has this template already, but Rollout ${unfinished.ref.name} has not rolled it out. ${formatRolloutState(rolloutState(unfinished.object))}`,
    `To promote or retry it: \`/ops rollouts ${typedName(unfinished.ref)}\``,
  );
}
