// Plans one commit: chooses the branch, finds the place, and adds the syncs that the bot must make.

import { riskFactsOf } from "../../../approvals/risks/risks.ts";
import { digestOf } from "../../../core/json/digest.ts";
import { fullName } from "../../../core/kube/kube.ts";
import type { RiskFact } from "../../../core/policy/risk.ts";
import type { Edit } from "../../../core/records/edit.ts";
import { type CommitChange, commitIn } from "../../../core/records/git.ts";
import type { PreviewedChange } from "../../../core/records/object-change.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import type { Deps } from "../../../dispatch/deps.ts";
import { clustersAs } from "../../../dispatch/execute/context.ts";
import { clusterOf } from "../../../kubernetes/live/live.ts";
import { locate } from "../locate/locate.ts";
import { type App, readFollowers } from "./apps.ts";
import { changeOf, type Found, isSyncedByBot, type Wanted } from "./change.ts";
import { branchOf, followedBy, isOnBranch } from "./follows.ts";
import { ownSync } from "./own-sync.ts";
import { sameAsOf } from "./same-as.ts";
import { withTrees } from "./trees.ts";

export interface PlannedCommit {
  readonly change: CommitChange;
  readonly mergeWithinMs: number;
  /** Of the bot's own syncs. */
  readonly risks: readonly RiskFact[];
}

export async function planCommit(deps: Deps, wanted: Wanted, edits: readonly Edit[]): Promise<PlannedCommit | Refusal> {
  const { app, direct, source } = wanted;
  if (edits.length === 0)
    return refuse("unsupported-strategy", "Only labels or annotations of the pods differ.", "Revert the commit in Git.");
  const fields = edits.map(({ path, after }) => ({ path, value: after }));
  const asked = digestOf(fields.map(({ path, value }) => [path, value ?? null]));
  // By now "the previous revision" may be the one that was to be left.
  if (asked !== (commitIn(wanted.commandContext.approved ?? [])?.asked ?? asked))
    return refuse("plan-drifted", `${fullName(direct.object)} has changed since the request.`, "Request it again.");
  const branch = await branchOf(source, source.app.object);
  if (isRefusal(branch)) return branch;
  const followers = await readFollowers(wanted.clusters, branch);
  if (isRefusal(followers)) return followers;
  const follows = (one: App) =>
    followedBy(one, [branch.repository]).some(({ revision }) => isOnBranch(branch, revision));
  const parent = wanted.parent !== null && follows(wanted.parent) ? wanted.parent : null;
  const others = followers.filter(
    ({ ref }) => ![app, parent].some((one) => one && fullName(one.ref) === fullName(ref)),
  );
  const { cluster, namespace, name, kind } = direct.object;
  const { settings } = branch.repository;
  const places = settings.places.filter(({ workload }) => workload === `${cluster}:${namespace}/${name}`);
  return withTrees({ branch, app, repositories: deps.systems.repositories() }, async (trees) => {
    const located = await locate({
      renderer: deps.renderer,
      manifests: deps.manifests,
      trees,
      app,
      parent,
      others,
      fields,
      workload: { group: kind.group, kind: kind.kind, namespace: namespace ?? "", name },
      places,
    });
    if (isRefusal(located)) return located;
    const known = [app, ...(parent === null ? [] : [parent]), ...others];
    const renders = located.renders.flatMap((one) =>
      known.filter((it) => it === one.app).map((it) => ({ ...one, app: it })),
    );
    const change = await changeOf(deps, { ...wanted, parent }, { files: located.files, renders, branch, trees });
    if (isRefusal(change)) return change;
    const syncs = await ownSyncs(deps, wanted, renders);
    if (isRefusal(syncs)) return syncs;
    const sameAs = sameAsOf(change, { syncs, isAtPlace: places.length > 0 }, wanted.clusters);
    return { change: { ...change, asked, sameAs }, mergeWithinMs: settings.mergeWithinMs, risks: riskFactsOf(syncs) };
  });
}

async function ownSyncs(
  deps: Deps,
  { commandContext }: Wanted,
  renders: Found["renders"],
): Promise<readonly PreviewedChange[] | Refusal> {
  const clusters = clustersAs(deps.clusters, commandContext.person, "sync");
  const syncs: PreviewedChange[] = [];
  for (const { app } of renders.filter((one) => isSyncedByBot(one.app))) {
    const cluster = clusterOf(clusters, app.ref.cluster);
    const sync = isRefusal(cluster) ? cluster : await ownSync(cluster, app, deps.clock.now());
    if (isRefusal(sync)) return sync;
    syncs.push(sync);
  }
  return syncs;
}
