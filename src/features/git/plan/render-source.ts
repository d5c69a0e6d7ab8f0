// Renders a workload as its app would deploy it: at the commit that its controller has read, and at the branch's head.

import { textAt } from "../../../core/json/json.ts";
import type { KubeObject, ObjectRef } from "../../../core/kube/kube.ts";
import type { Clusters } from "../../../core/ports/clusters.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import type { Deps } from "../../../dispatch/deps.ts";
import { isArgo } from "../../../kubernetes/gitops/app.ts";
import { comparedRevision } from "../../../kubernetes/gitops/argo-history.ts";
import { readLive } from "../../../kubernetes/live/live.ts";
import { isNamed } from "../../../kubernetes/locate/compare.ts";
import { parseCommit } from "../run/app-state.ts";
import { type App, readOwner } from "./apps.ts";
import { type Branch, type FollowedSource, followedSources, resolveBranch, servesCluster } from "./follows.ts";
import { withTrees } from "./trees.ts";

/** Returns null if the workload does not come from a configured repository. */
export async function renderSource(
  deps: Deps,
  clusters: Clusters,
  ref: ObjectRef,
): Promise<readonly KubeObject[] | Refusal | null> {
  const repositories = deps.systems.repositories().filter((repository) => servesCluster(repository, ref.cluster));
  const live = await readLive(clusters, ref);
  const app = isRefusal(live) ? live : await readOwner(clusters, live);
  if (app === null) return { ...refuse("cannot-render", `No app lists ${ref.name}.`, ""), isRetryable: true };
  if (isRefusal(app)) return app;

  const sources = followedSources(app, repositories);
  if (sources.length === 0) return null;

  const renders: KubeObject[] = [];
  for (const source of sources) {
    const branch = await resolveBranch(source, app.object);
    if (isRefusal(branch)) return branch;

    for (const commit of new Set([fetchedCommit(app, source), branch.commit])) {
      const workload = await renderWorkload(deps, { app, branch: { ...branch, commit } }, ref);
      if (isRefusal(workload)) return workload;
      renders.push(workload);
    }
  }
  return renders;
}

async function renderWorkload(
  { renderer, systems }: Deps,
  { app, branch }: { readonly app: App; readonly branch: Branch },
  { kind, namespace, name }: ObjectRef,
): Promise<KubeObject | Refusal> {
  if (branch.commit === "") return refuse("cannot-render", `${app.title} has not read its source.`, "");

  const objects = await withTrees({ branch, app, repositories: systems.repositories() }, (trees) =>
    renderer.render({ app, trees, cluster: app.cluster }),
  );
  if (isRefusal(objects)) return objects;

  const identity = { group: kind.group, kind: kind.kind, namespace: namespace ?? "", name };
  const workload = objects.find((object) => isNamed(object, identity));
  return workload ?? refuse("cannot-render", `${app.title} does not render ${name}.`, "");
}

function fetchedCommit({ object, related }: App, { index }: FollowedSource): string {
  if (isArgo(object)) return comparedRevision(object).split(",")[index] ?? "";

  const repository = related.filter(({ kind }) => kind === "GitRepository")[index];
  return parseCommit(textAt(repository, "status", "artifact", "revision"));
}
