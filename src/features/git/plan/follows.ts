// Reads which repositories and revisions an app of Argo CD or Flux takes its files from.

import { at, type JsonObject, mapAt, textAt } from "../../../core/json/json.ts";
import type { BranchHead, GitRepository } from "../../../core/ports/git.ts";
import type { RenderedApp } from "../../../core/ports/rendering.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { appTitle, isArgo, safeLine } from "../../../kubernetes/gitops/app.ts";
import { argoSources } from "../../../kubernetes/gitops/argo-history.ts";

export interface FollowedSource {
  readonly repository: GitRepository;
  readonly revision: string;
  /** The index among the app's sources. */
  readonly index: number;
}

/** Returns the app's sources in configured repositories. A source of values comes first, as it is more specific than a chart. */
export function followedSources(app: RenderedApp, repositories: readonly GitRepository[]): readonly FollowedSource[] {
  return listSources(app)
    .map((source, index) => ({ ...source, index }))
    .toSorted((a, b) => Number(b.hasValues) - Number(a.hasValues))
    .flatMap(({ url, revision, index }) => {
      const repository = repositories.find((candidate) => candidate.matches(url));
      return repository === undefined ? [] : [{ repository, revision, index }];
    });
}

function listSources({
  object,
  related,
}: RenderedApp): readonly { url: string; revision: string; hasValues: boolean }[] {
  if (isArgo(object))
    return argoSources(object.spec).map((source) => ({
      url: textAt(source, "repoURL"),
      revision: textAt(source, "targetRevision"),
      hasValues: textAt(source, "ref") !== "",
    }));
  return related
    .filter(({ kind }) => kind === "GitRepository")
    .map((source) => ({ url: textAt(source, "spec", "url"), revision: fluxRevision(source), hasValues: false }));
}

/** Checks the keys in the same order of precedence as Flux's source-controller. */
function fluxRevision(source: JsonObject): string {
  const ref = mapAt(source, "spec", "ref");
  const key = ["commit", "name", "semver", "tag", "branch"].find((name) => at(ref, name) !== undefined);
  if (key === undefined) return "master";
  return key === "semver" || key === "tag" ? `refs/tags/${textAt(ref, key)}` : textAt(ref, key);
}

export const servesCluster = ({ clusters }: GitRepository, cluster: string): boolean =>
  clusters.length === 0 || clusters.includes(cluster);

export const revisionToBranch = (revision: string): string =>
  revision === "HEAD" ? "" : revision.replace(/^refs\/heads\//, "");

export interface Branch extends BranchHead {
  readonly repository: GitRepository;
  readonly isDefault: boolean;
}

export const isOnBranch = ({ branch, isDefault }: Branch, revision: string): boolean =>
  revisionToBranch(revision) === branch || (isDefault && revisionToBranch(revision) === "");

/** The branch that would get the commit. */
export async function resolveBranch(
  { repository, revision }: FollowedSource,
  app: JsonObject,
): Promise<Branch | Refusal> {
  const { name, branches } = repository.settings;
  const defaultHead = await repository.head("");
  if (isRefusal(defaultHead)) return defaultHead;
  const isDefault = ["", defaultHead?.branch].includes(revisionToBranch(revision));
  const head = isDefault ? defaultHead : await repository.head(revisionToBranch(revision));
  if (isRefusal(head)) return head;
  if (head === null)
    return refuse(
      "unsupported-strategy",
      `${appTitle(app)} follows ${safeLine(revision)} of ${name}, which is no branch, so a commit would not reach it.`,
      "Change the revision that the app follows.",
    );
  if (branches.length > 0 && !branches.includes(head.branch))
    return refuse(
      "unsupported-strategy",
      `${appTitle(app)} follows the branch ${safeLine(head.branch)} of ${name}, to which the bot may not commit.`,
      "The bot's admin can add it to the repository's `branches`.",
    );
  return { ...head, repository, isDefault };
}
