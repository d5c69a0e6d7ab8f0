// If a rollback commits running values that Git never had, also asks the policy about the verbs that set such values.
// Anybody with rights in the cluster can make the running revision by hand, and the rules for `rollback` are often lighter.

import { equivalentCommands } from "../../../changes/implied-verbs.ts";
import { placesOfChange } from "../../../changes/object-places.ts";
import { listAt, textAt } from "../../../core/json/json.ts";
import type { StepQuestion } from "../../../core/policy/policy.ts";
import type { DryRunDraft, OwnerInput } from "../../../core/ports/owner.ts";
import { type Edit, podSpecPath } from "../../../core/records/edit.ts";
import { type CommitChange, findCommit } from "../../../core/records/git.ts";
import type { SameAs } from "../../../core/records/helm.ts";
import { isRefusal } from "../../../core/refusal.ts";
import type { Deps } from "../../../dispatch/deps.ts";
import { isApplied } from "../../../kubernetes/edits.ts";
import { syncedRevisions } from "../../../kubernetes/gitops/argo-history.ts";
import { toGitRevision } from "../../../kubernetes/gitops/artifact-generator.ts";
import type { Checkout } from "./checkout.ts";
import type { DeployingApp } from "./find-app.ts";
import { wasRolledBackTo } from "./rolled-back.ts";

type Input = OwnerInput & DeployingApp & { readonly decided: DryRunDraft };

const sideEffect = "The commit gives Git values that it is not known to have had";

/** Each commit costs a checkout and a render. */
const maxCommits = 5;

export async function commandsForNewValues(
  deps: Deps,
  input: Input,
  git: Checkout,
  { edits, objects }: Pick<CommitChange, "objects"> & { readonly edits: readonly Edit[] },
): Promise<readonly (SameAs & Pick<StepQuestion, "typed" | "sideEffect">)[]> {
  if (input.decided.draft.restores === undefined || !(await isNewToGit(deps, input, git, edits))) return [];
  const intent = edits.every(isImage) ? "set image" : "apply";
  return objects.flatMap((change) => {
    const places = placesOfChange(change, input.clusters.get(change.object.cluster)?.info.environment ?? "");
    return equivalentCommands(change, intent, []).map((command) => ({
      ...command,
      places,
      typed: command.verb,
      sideEffect,
    }));
  });
}

export const isImage = ({ path }: Edit): boolean => path.at(-1) === "image" && path.length === podSpecPath.length + 3;

const hasNewValues = ({ sameAs }: CommitChange): boolean =>
  sameAs.some((command) => "sideEffect" in command && command.sideEffect === sideEffect);

export const formatNewValues = (change: CommitChange): readonly string[] =>
  hasNewValues(change) ? [`${sideEffect}. They may have been set by hand.`] : [];

async function isNewToGit(deps: Deps, input: Input, git: Checkout, edits: readonly Edit[]): Promise<boolean> {
  // An approved request keeps its first answer: its values stay the same, while the cluster and the app's history change.
  const approved = findCommit(input.commandContext.approved ?? []);
  if (approved !== undefined) return hasNewValues(approved);
  if (!edits.some((edit) => isApplied(input.live.object, edit))) return false;
  const incident = input.commandContext.incident?.id;
  if (await wasRolledBackTo(deps, { object: input.live.ref, edits, incident })) return false;
  return !(await wasDeployedFromGit(input, git, edits));
}

/** Whether one of the last commits that the app has deployed renders these values. */
export async function wasDeployedFromGit(input: Input, git: Checkout, edits: readonly Edit[]): Promise<boolean> {
  const { repository, commit: head } = git.branch;
  const earlier = deployedCommits(input.source).filter((commit) => commit !== head);
  for (const commit of earlier.slice(0, maxCommits)) {
    // An app can be synced to a commit of any branch.
    const unmerged = await repository.commitsBetween(head, commit);
    if (isRefusal(unmerged) || unmerged.commits.length > 0) continue;
    const object = await git.declaredAt(commit);
    if (!isRefusal(object) && edits.every((edit) => isApplied(object, edit))) return true;
  }
  return false;
}

/** Newest first. Argo CD lists a revision for each source, and Flux writes `BRANCH@sha1:COMMIT`. */
function deployedCommits({ app: { object }, index }: DeployingApp["source"]): readonly string[] {
  const revisions = [
    ...syncedRevisions(object)
      .map((text) => text.split(",")[index] ?? "")
      .toReversed(),
    textAt(object, "status", "lastAppliedRevision"),
    ...listAt(object, "status", "history").map((entry) => textAt(entry, "metadata", "revision")),
  ].map((revision) => toGitRevision(object, revision));
  return [...new Set(revisions.flatMap((text) => /\b[0-9a-f]{40}(?:[0-9a-f]{24})?$/.exec(text)?.[0] ?? []))];
}
