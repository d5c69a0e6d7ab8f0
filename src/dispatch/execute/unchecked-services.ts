// Says after a sync that no endpoints were read. Its plan does not know what the source changes, so it can't tell a
// Service that was cut off from one that was meant to go, nor whether the pods that serve it now will stay.

import type { GoalOutcome } from "../../core/ports/clusters.ts";
import { objectChanges, type Plan } from "../../core/records/plan.ts";
import { fluxSync } from "../../kubernetes/judges/flux-sync.ts";
import { argoSync } from "../../kubernetes/judges/gitops.ts";

const syncJudges: readonly string[] = [argoSync.name, fluxSync.name];

/** Returns nothing for another change, and for an app whose objects are all listed and include no Service. */
export function sayUncheckedServices({ goals, changes }: Plan): readonly GoalOutcome[] {
  const isSync = goals.some((goal) => goal.kind === "status" && syncJudges.includes(goal.judge));
  const deployed = objectChanges(changes).flatMap(({ deploys = [] }) => deploys);
  const mayHaveServices = deployed.some(({ kind }) => kind === "service" || kind === "");
  if (!isSync || !mayHaveServices) return [];

  return [{ kind: "reached", message: "The endpoints of Services were not checked. To check them: `/ops status`" }];
}
