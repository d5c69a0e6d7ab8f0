// Plans one commit: finds the place, and works out what changes in which cluster once the apps have synced it.

import { riskFactsOf } from "../../../approvals/risks/risks.ts";
import { mapConcurrently } from "../../../core/async/map-concurrently.ts";
import { digestOf } from "../../../core/json/digest.ts";
import { fullName, type KubeObject } from "../../../core/kube/kube.ts";
import type { RiskFact } from "../../../core/policy/risk.ts";
import type { Cluster, Clusters } from "../../../core/ports/clusters.ts";
import type { RouteInput } from "../../../core/ports/plan-route.ts";
import type { RenderJob } from "../../../core/ports/rendering.ts";
import { type CommitChange, commitIn } from "../../../core/records/git.ts";
import type { PreviewedChange } from "../../../core/records/object-change.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import type { Deps } from "../../../dispatch/deps.ts";
import { clustersAs } from "../../../dispatch/execute/context.ts";
import { fieldDifferences } from "../../../kubernetes/diff.ts";
import { isArgo, syncsByItself } from "../../../kubernetes/gitops/app.ts";
import { isRemote } from "../../../kubernetes/gitops/deployed.ts";
import { clusterOf } from "../../../kubernetes/live/live.ts";
import { locate } from "../locate/locate.ts";
import type { AppRender, Located } from "../locate/wanted.ts";
import { type App, readFollowers } from "./apps.ts";
import { fingerprintOf } from "./fingerprint.ts";
import { type Branch, branchOf, type Followed, followedBy, isOnBranch } from "./follows.ts";
import { isSecret, liveChange, type RenderedChange } from "./objects.ts";
import { ownSync } from "./own-sync.ts";
import { sameAsOf } from "./same-as.ts";
import { withTrees } from "./trees.ts";
import { waitingFor } from "./waiting.ts";
import { wantedFields } from "./wanted-fields.ts";

interface Wanted extends Pick<RouteInput, "clusters" | "commandContext" | "digestKey"> {
  readonly cluster: Cluster;
  /** What the verb would send. */
  readonly direct: PreviewedChange;
  readonly app: App;
  readonly parent: App | null;
  /** The source that gets the commit, of the app or of its parent. */
  readonly source: Followed & { readonly app: App };
}

export interface PlannedCommit {
  readonly change: CommitChange;
  readonly mergeWithinMs: number;
  /** Of the bot's own syncs. */
  readonly risks: readonly RiskFact[];
}

/** More than people read before they approve. */
const maxObjects = 100;

export async function planCommit(deps: Deps, wanted: Wanted): Promise<PlannedCommit | Refusal> {
  const { app, direct, source } = wanted;
  const fields = wantedFields(direct);
  if (isRefusal(fields)) return fields;
  const asked = digestOf(fields.map(({ path, value }) => [path, value]));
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

interface Found extends Pick<Located, "files"> {
  readonly renders: readonly (AppRender & { readonly app: App })[];
  readonly branch: Branch;
  readonly trees: RenderJob["trees"];
}

const isSyncedByBot = ({ object }: App): boolean => isArgo(object) && !syncsByItself(object);

async function changeOf(
  deps: Deps,
  wanted: Wanted,
  found: Found,
): Promise<Omit<CommitChange, "asked" | "sameAs"> | Refusal> {
  const { clusters, direct, parent, digestKey } = wanted;
  const { files, renders, branch, trees } = found;
  const [objects, waiting, commits]: [PreviewedChange[], PreviewedChange[], CommitChange["waiting"]["commits"][]] = [
    [],
    [],
    [],
  ];
  for (const render of renders) {
    const { app } = render;
    const obstacle = checkShowable(app);
    if (obstacle !== null) return obstacle;
    // The app's own object only carries the values from its parent, and the file's diff shows those.
    const changed = render.changed.filter(({ after }) => app !== parent || !isObjectOf(wanted.app, after));
    const own = await changesIn(clusters, render, changed);
    if (isRefusal(own)) return own;
    objects.push(...own);
    const more = isSyncedByBot(app) ? await waitingFor(app, { renderer: deps.renderer, trees, branch }) : null;
    if (isRefusal(more)) return more;
    const theirs = await changesIn(clusters, render, more?.changes ?? []);
    if (isRefusal(theirs))
      return { ...theirs, message: `The sync would also deploy what waits in Git. ${theirs.message}` };
    waiting.push(...theirs);
    commits.push(theirs.length === 0 ? [] : (more?.commits ?? []));
  }
  const isTyped = ({ object }: PreviewedChange) => fullName(object) === fullName(direct.object);
  const typed = objects.find(isTyped);
  if (typed === undefined) return refuse("already-so", `The commit would not change ${fullName(direct.object)}.`, "");
  const { repository } = branch;
  return {
    kind: "commit",
    system: repository.system,
    identity: repository.identity,
    repository: repository.settings.name,
    branch: branch.branch,
    delivery: repository.settings.delivery,
    base: branch.commit,
    files,
    apps: renders.map(({ app, all }) => ({
      app: app.ref,
      isSyncedByBot: isSyncedByBot(app),
      fingerprint: fingerprintOf(all, digestKey),
    })),
    // The verb's call says which right the same change takes in the cluster.
    objects: [{ ...typed, call: { ...direct.call, body: null } }, ...objects.filter((one) => one !== typed)],
    waiting: { commits: [...new Map(commits.flat().map((one) => [one.id, one])).values()], objects: waiting },
  };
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

const isObjectOf = ({ ref }: App, { kind, metadata }: KubeObject): boolean =>
  kind === ref.kind.kind && (metadata as KubeObject | undefined)?.name === ref.name;

function checkShowable({ title, object }: App): Refusal | null {
  const hint = "The bot's admin can name a narrower place in the repository's `places`.";
  if (title === null) return refuse("cluster-forbids", "The commit would change an app that you may not read.", hint);
  return isRemote(object)
    ? refuse("unsupported-strategy", `The commit would change ${title}, which deploys to another cluster.`, hint)
    : null;
}

/** Hides the values of the app's Secrets wherever these objects repeat them. */
async function changesIn(
  clusters: Clusters,
  { app, all }: AppRender & { readonly app: App },
  changed: readonly RenderedChange[],
): Promise<readonly PreviewedChange[] | Refusal> {
  const cluster = clusters.get(app.ref.cluster);
  if (cluster === null || changed.length === 0) return [];
  if (changed.length > maxObjects)
    return refuse("over-limit", `${app.title} would change over ${maxObjects} objects.`, "Sync the app first.");
  const found = await mapConcurrently(changed, 8, (one) => liveChange(cluster, one));
  const refusal = found.find(isRefusal);
  if (refusal !== undefined) return refusal;
  const secrets = [...all, ...changed.flatMap(({ before, after }) => [before ?? {}, after])].filter(isSecret);
  return found
    .filter((one): one is PreviewedChange => !isRefusal(one) && fieldDifferences(one.before, one.after).length > 0)
    .map((one) => {
      const [before = null, after = null] = cluster.hide([one.before, one.after, ...secrets]);
      return { ...one, shown: { before, after } };
    });
}
