// Plans a verb's edits from the values that a Helm release has, by an upgrade of that release.

import type { ChartRepository } from "../../core/ports/chart-repositories.ts";
import type { DryRunDraft } from "../../core/ports/owner.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { undoIfWorseParam } from "../../core/verbs/undo-if-worse.ts";
import { throughRollouts } from "../../dispatch/api/plans.ts";
import { differenceLines, manualChanges } from "./differences.ts";
import { upgradeDraft } from "./draft.ts";
import { type HelmEdit, type OwningRelease, type Planner, upgradePorts } from "./edit.ts";
import { planInverse } from "./inverse.ts";
import { checkDeployed } from "./model/plan.ts";
import { upgradeRepositories } from "./model/upgrade.ts";
import { isInRelease, planValues } from "./plan-values.ts";

export async function planEdits(
  planner: Planner,
  edit: HelmEdit,
  found: OwningRelease,
): Promise<DryRunDraft | Refusal> {
  const { approved = [], isAhead, undoes } = edit.commandContext;
  const own = checkDeployed(found) ?? (await edit.decideFrom({ object: found.declared, isAhead: false }));
  if (isRefusal(own)) return own;
  // A later step that changes nothing today is still planned as an upgrade, since it may change something when it runs.
  if (isInRelease(found, edit) && !isAhead) return refuseOnlyClusterDiffers(found, edit);
  const { systems, clusters } = upgradePorts(planner, edit);
  const repositories = upgradeRepositories(systems, found, approved).map(withCachedFetch);
  const planned = await planValues(found, edit, { repositories, approved });
  if (isRefusal(planned)) return planned;
  const [change] = planned.changes;
  if (undoes !== undefined && manualChanges(found, edit, change).length > 0)
    return refuse("plan-drifted", "The undo's upgrade would also take back what was changed outside Helm.", "");
  const upgrade = await throughRollouts(clusters, planned, [change]);
  if (isRefusal(upgrade)) return upgrade;
  const hasUndo = edit.invocation?.args[undoIfWorseParam] !== undefined;
  const inverse = hasUndo ? await planInverse(found, edit, { change, repositories }) : null;
  if (isRefusal(inverse)) return inverse;
  return upgradeDraft(planner, edit, { found, own, upgrade, change: { ...change, ...(inverse && { inverse }) } });
}

/** The code is not `already-so`, because a run would count its step as done although the cluster differs. */
function refuseOnlyClusterDiffers(found: OwningRelease, edit: HelmEdit): Refusal {
  const message = [`${found.title} has this already, so no value of it changes.`, ...differenceLines(found, edit)];
  return refuse("unsupported-strategy", message.join(" "), `Its revisions: \`/ops helm history ${found.words}\``);
}

/** Caches the download. Otherwise each trial would download the running version of the chart again. */
function withCachedFetch(repository: ChartRepository): ChartRepository {
  let archive: ReturnType<ChartRepository["fetch"]> | undefined;
  return {
    name: repository.name,
    versions: (name, manifests) => repository.versions(name, manifests),
    offers: (name) => repository.offers(name),
    fetch(chart, manifests) {
      archive ??= repository.fetch(chart, manifests);
      return archive;
    },
  };
}
