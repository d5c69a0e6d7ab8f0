// Finds what the bot's sync of an app would deploy besides the bot's own commit.

import { canonicalJson } from "../../../core/json/digest.ts";
import { textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import type { Renderer, RenderJob } from "../../../core/ports/rendering.ts";
import type { WaitingCommit } from "../../../core/records/git.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { redact } from "../../../core/secrets/secrets.ts";
import { oneLine } from "../../../core/text/one-line.ts";
import { fieldDifferences } from "../../../kubernetes/diff.ts";
import { appTitle } from "../../../kubernetes/gitops/app.ts";
import { syncedRevisions } from "../../../kubernetes/gitops/argo-history.ts";
import { renderedName } from "../../../kubernetes/locate/pairs.ts";
import type { App } from "./apps.ts";
import { type Branch, followedSources, isOnBranch } from "./follows.ts";
import type { RenderedChange } from "./objects.ts";

export interface WaitingChanges {
  readonly commits: readonly WaitingCommit[];
  readonly changes: readonly RenderedChange[];
}

interface WaitingQuery {
  readonly renderer: Renderer;
  readonly trees: RenderJob["trees"];
  readonly branch: Branch;
}

const noWaitingChanges: WaitingChanges = { commits: [], changes: [] };

export async function findWaitingChanges(
  app: App,
  { renderer, trees, branch }: WaitingQuery,
): Promise<WaitingChanges | Refusal> {
  const { repository } = branch;
  const source = followedSources(app, [repository]).find(({ revision }) => isOnBranch(branch, revision));
  const syncedCommit = syncedRevisions(app.object).at(-1)?.split(",")[source?.index ?? -1];
  if (syncedCommit === undefined || !/^[0-9a-f]{40}(?:[0-9a-f]{24})?$/.test(syncedCommit))
    return refuseUnknownRevision(app);
  if (syncedCommit === branch.commit) return noWaitingChanges;
  const [first, ...rest] = trees;
  const render = (directory: string) =>
    renderer.render({ app, cluster: app.cluster, trees: [{ ...first, directory }, ...rest] });
  const [old, current] = await Promise.all([repository.withTree(syncedCommit, render), render(first.directory)]);
  if (isRefusal(old)) return { ...old, message: `What ${app.ref.name} has synced can't be rendered: ${old.message}` };
  if (isRefusal(current)) return current;
  const candidates = changesBetween(old, current);
  if (candidates.length === 0) return noWaitingChanges;
  // A chart may generate a new password in each render. That is not a waiting change.
  const secondRender = await render(first.directory);
  if (isRefusal(secondRender)) return secondRender;
  const unstable = new Map(
    changesBetween(secondRender, current).map((change) => [objectKey(change.after), changedPaths(change)]),
  );
  const changes = candidates.filter((change) =>
    changedPaths(change).some((path) => !unstable.get(objectKey(change.after))?.includes(path)),
  );
  if (changes.length === 0) return noWaitingChanges;
  const listed = await repository.commitsBetween(syncedCommit, branch.commit);
  if (isRefusal(listed)) return listed;
  const commits = listed.commits.map(({ id, message, author }) => ({
    id,
    says: oneLine(redact(`${message.split("\n")[0]} (${author})`), 120),
  }));
  return { commits, changes };
}

const objectKey = (object: KubeObject): string =>
  [
    textAt(object, "apiVersion").replace(/\/?[^/]*$/, ""),
    textAt(object, "kind"),
    textAt(object, "metadata", "namespace"),
    renderedName(object),
  ].join();

const changedPaths = ({ before, after }: RenderedChange): readonly string[] =>
  fieldDifferences(before, after).map(({ path }) => path);

/** Leaves out removed objects, because the bot's sync prunes nothing. */
function changesBetween(old: readonly KubeObject[], current: readonly KubeObject[]): readonly RenderedChange[] {
  const oldByKey = new Map(old.map((object) => [objectKey(object), object]));
  return current
    .map((after) => ({ before: oldByKey.get(objectKey(after)) ?? null, after }))
    .filter(({ before, after }) => canonicalJson(before) !== canonicalJson(after));
}

function refuseUnknownRevision({ object, ref }: App): Refusal {
  return refuse(
    "no-history",
    `${appTitle(object)} has no full sync of this branch in its history, so the bot can't tell what its sync would deploy.`,
    `Sync it first: \`/ops sync ${ref.cluster}:${ref.namespace}/application/${ref.name}\``,
  );
}
