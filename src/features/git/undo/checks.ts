// Checks whether the bot can undo a commit without a person: before the commit, before its undo, and before the undo's sync.

import { at, listAt, textAt } from "../../../core/json/json.ts";
import { fullName } from "../../../core/kube/kube.ts";
import type { Clusters } from "../../../core/ports/clusters.ts";
import type { CommitUndos } from "../../../core/ports/commit-undos.ts";
import type { GitRepository } from "../../../core/ports/git.ts";
import { type CommitChange, findCommit } from "../../../core/records/git.ts";
import type { Request } from "../../../core/records/request.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { oneLine } from "../../../core/text/one-line.ts";
import { noExactUndo } from "../../../core/verbs/undo-if-worse.ts";
import { checkUnchanged } from "../../../dispatch/auto-undo/check.ts";
import { appTitle } from "../../../kubernetes/gitops/app.ts";
import { readLive } from "../../../kubernetes/live/live.ts";
import { checkLinesUntouched } from "./history.ts";

export function commitUndos(repositories: readonly GitRepository[]): CommitUndos {
  const findRepository = (change: CommitChange): GitRepository | Refusal =>
    repositories.find(
      ({ identity, settings }) => identity === change.identity && settings.name === change.repository,
    ) ?? refuse("no-such-system", `The repository ${change.repository} is no longer configured.`, "");
  return {
    async checkPossible(clusters, change, windowMs) {
      const repository = findRepository(change);
      if (isRefusal(repository)) return repository;
      const paths = change.files.map(({ path }) => path);
      const obstacle =
        change.delivery === "commit" ? null : await repository.mergeObstacle(change.branch, windowMs, paths);
      const where = `${change.branch} of ${change.repository}`;
      if (isRefusal(obstacle))
        return {
          ...obstacle,
          message: `The bot can't tell whether it could merge an undo into ${where}. ${obstacle.message}`,
        };
      if (obstacle !== null) return noExactUndo(`It could not merge the undo into ${where} in time: ${obstacle}.`);
      const other = await checkSyncsNothingElse(clusters, change);
      return other?.code === "plan-drifted" ? noExactUndo(other.message) : other;
    },
    async checkUntouched(clusters, change, landed) {
      const repository = findRepository(change);
      if (isRefusal(repository)) return repository;
      return (await checkLinesUntouched(repository, change, landed)) ?? checkSyncsNothingElse(clusters, change);
    },
  };
}

/** Checks again before an undo's sync, which a halt or a running sync can delay by minutes. Returns null for other requests. */
export async function checkUndoMaySync(
  clusters: Clusters,
  { undoes, plan, execution }: Request,
): Promise<Refusal | null> {
  const change = findCommit(plan.changes);
  if (undoes === undefined || change === undefined) return null;
  // An earlier app of the same commit may have deployed the workload by now.
  const isFirst = change.apps[0]?.isSyncedByBot === true && (execution?.commit?.syncs ?? []).length === 0;
  const live = isFirst ? await checkUnchanged(clusters, plan, undoes.left) : null;
  return isRefusal(live) ? live : checkSyncsNothingElse(clusters, change);
}

/** A sync applies all of an app's objects, so it would also revert what somebody has changed in the cluster. */
async function checkSyncsNothingElse(clusters: Clusters, { apps, objects }: CommitChange): Promise<Refusal | null> {
  const committedKeys = objects.map(({ object }) => `${object.kind.kind} ${object.namespace ?? ""} ${object.name}`);
  // A parent's sync changes the definition of its child.
  const appKeys = apps.map(({ app }) => `${app.kind.kind} ${app.namespace} ${app.name}`);
  for (const { app: ref } of apps.filter(({ isSyncedByBot }) => isSyncedByBot)) {
    const app = await readLive(clusters, ref);
    if (isRefusal(app)) return app;
    const other = listAt(app.object, "status", "resources").find((resource) => {
      const key = ["kind", "namespace", "name"].map((field) => textAt(resource, field)).join(" ");
      const isApplied = textAt(resource, "status") === "OutOfSync" && at(resource, "requiresPruning") !== true;
      return isApplied && ![...committedKeys, ...appKeys].includes(key);
    });
    if (other === undefined) continue;
    const name = oneLine(`${textAt(other, "kind")} ${textAt(other, "name")}`, 120);
    const message = `The undo's sync of ${appTitle(app.object)} would also deploy ${name}, which differs from Git.`;
    return refuse("plan-drifted", message, `See what differs: \`/ops apps ${fullName(ref)}\``);
  }
  return null;
}
