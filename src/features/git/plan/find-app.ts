// Finds the app that takes the edited fields from a configured repository.

import { listAt, textAt } from "../../../core/json/json.ts";
import type { Cluster } from "../../../core/ports/clusters.ts";
import type { OwnerInput } from "../../../core/ports/owner.ts";
import { type Edits, replicasPath, startsWith } from "../../../core/records/edit.ts";
import { hasDetail, isRefusal, type Refusal, withDetail } from "../../../core/refusal.ts";
import { pastChangesPort } from "../../../dispatch/api/history.ts";
import type { Deps } from "../../../dispatch/deps.ts";
import { isSuspended } from "../../../kubernetes/gitops/app.ts";
import { type Claim, ownerClaims } from "../../../kubernetes/gitops/claimed-owners.ts";
import { type Live, readLive } from "../../../kubernetes/live/live.ts";
import { findSuspension } from "../../../kubernetes/live/own-suspension.ts";
import { type App, readOwner } from "./apps.ts";
import { type FollowedSource, followedSources, servesCluster } from "./follows.ts";

export interface DeployingApp {
  /** The cluster of the edited object. The app may be in another. */
  readonly cluster: Cluster;
  /** The edited object. */
  readonly live: Live;
  readonly app: App;
  readonly parent: App | null;
  /** The source that gets the commit, of the app or of its parent. */
  readonly source: FollowedSource & { readonly app: App };
}

export async function findApp(deps: Deps, input: OwnerInput): Promise<DeployingApp | Refusal | null> {
  const found = await lookUpApp(deps, input);
  return found === "unlisted" ? null : found;
}

/** "unlisted": the object names an Argo CD app, and none that the person may read lists it. */
export async function lookUpApp(deps: Deps, input: OwnerInput): Promise<DeployingApp | Refusal | "unlisted" | null> {
  const { edits, clusters } = input;
  const repositories = deps.systems
    .repositories()
    .filter((repository) => servesCluster(repository, edits.object.cluster));
  const cluster = clusters.get(edits.object.cluster);
  if (cluster === null || repositories.length === 0) return null;
  const live = await readLive(clusters, edits.object);
  if (isRefusal(live)) return live;
  const owner = await readOwner(clusters, live);
  if (owner === null) return ownerClaims(live.object, live.ref).some(isNamedArgoApp) ? "unlisted" : null;
  if (isRefusal(owner)) return withoutHub(input, owner);
  const found = await readOwner(clusters, owner);
  // A hub that only deploys the app's definition is not needed for a commit to the app's own source.
  const ownerParent = isRefusal(found) && hasDetail(found, "of-hub") ? null : found;
  if (isRefusal(ownerParent)) return ownerParent;
  if (ignoresEdits(owner, edits)) return null;
  const held = await pastChangesPort(deps).held();
  // Before Argo CD 3.1, a suspended app looks like one without automatic sync.
  const markSuspended = (candidate: App): App =>
    isSuspended(candidate.object) || findSuspension(candidate, held) ? { ...candidate, isSuspended: true } : candidate;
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

/** A name that is guessed from a label may be that of a Helm release. */
const isNamedArgoApp = ({ kind, otherwise }: Claim): boolean => kind === "argo" && otherwise === undefined;

/**
 * A cluster can still be changed directly while its hub is down, and the card says what that means. What people have
 * approved as a commit, in a request or as a step, never becomes a direct change for that reason.
 */
function withoutHub({ direct, commandContext }: OwnerInput, refusal: Refusal): Refusal | null {
  const { owner, approved, isStep, isAhead } = commandContext;
  if (!hasDetail(refusal, "of-hub")) return refusal;
  if (owner === "git") return withDetail({ kind: "of-commit" }, refusal);
  const isRollback = !isRefusal(direct) && direct.draft.restores !== undefined;
  return approved !== undefined || ((isStep === true || isAhead === true) && !isRollback) ? refusal : null;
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
