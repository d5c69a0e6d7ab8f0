// Finds the app that takes the edited fields from a configured repository.

import { listAt, textAt } from "../../../core/json/json.ts";
import { fullName } from "../../../core/kube/kube.ts";
import type { Cluster } from "../../../core/ports/clusters.ts";
import type { OwnerInput } from "../../../core/ports/owner.ts";
import { type Edits, replicasPath, startsWith } from "../../../core/records/edit.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import type { Deps } from "../../../dispatch/deps.ts";
import { pastChangesPort } from "../../../dispatch/request/past-changes.ts";
import { isSuspended } from "../../../kubernetes/gitops/app.ts";
import { type Live, readLive } from "../../../kubernetes/live/live.ts";
import { type App, readOwner } from "./apps.ts";
import { type FollowedSource, followedSources, servesCluster } from "./follows.ts";

export interface DeployingApp {
  readonly cluster: Cluster;
  /** The edited object. */
  readonly live: Live;
  readonly app: App;
  readonly parent: App | null;
  /** The source that gets the commit, of the app or of its parent. */
  readonly source: FollowedSource & { readonly app: App };
}

export async function findApp(deps: Deps, { edits, clusters }: OwnerInput): Promise<DeployingApp | Refusal | null> {
  const repositories = deps.systems
    .repositories()
    .filter((repository) => servesCluster(repository, edits.object.cluster));
  const cluster = clusters.get(edits.object.cluster);
  if (cluster === null || repositories.length === 0) return null;
  const live = await readLive(clusters, edits.object);
  if (isRefusal(live)) return live;
  const owner = await readOwner(cluster, live);
  if (owner === null || isRefusal(owner)) return owner;
  const ownerParent = await readOwner(cluster, owner);
  if (isRefusal(ownerParent)) return ownerParent;
  if (ignoresEdits(owner, edits)) return null;
  const held = await pastChangesPort(deps).held();
  // Before Argo CD 3.1, a suspended app looks like one without automatic sync.
  const isHeld = ({ ref }: App) =>
    held.some(({ object }) => object.uid === ref.uid && fullName(object) === fullName(ref));
  const markSuspended = (candidate: App): App =>
    isSuspended(candidate.object) || isHeld(candidate) ? { ...candidate, isSuspended: true } : candidate;
  const app = markSuspended(owner);
  // A sync of the parent would end the app's suspension.
  const parent = ownerParent !== null && app.isSuspended ? markSuspended(ownerParent) : ownerParent;
  // The values of a HelmRelease are in the files of its parent app.
  const order = app.object.kind === "HelmRelease" ? [parent, app] : [app, parent];
  const [source] = order.flatMap((candidate) =>
    candidate ? followedSources(candidate, repositories).map((followed) => ({ ...followed, app: candidate })) : [],
  );
  return source === undefined ? null : { cluster, live, app, parent, source };
}

/** People tell an app to ignore the replicas that something else sets. */
function ignoresEdits({ object: app }: App, { object, fields }: Edits): boolean {
  const ignoresReplicas = listAt(app, "spec", "ignoreDifferences").some(
    (rule) =>
      ["*", object.kind.kind].includes(textAt(rule, "kind")) &&
      ["", object.name].includes(textAt(rule, "name")) &&
      [...listAt(rule, "jsonPointers"), ...listAt(rule, "jqPathExpressions")].some((path) =>
        /^[./]spec[./]replicas$/.test(textAt(path)),
      ),
  );
  return ignoresReplicas && fields.some(({ path }) => startsWith(path, replicasPath));
}
