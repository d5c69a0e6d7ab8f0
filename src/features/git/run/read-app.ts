// Reads an app that must sync a commit, with the source from which it takes it.

import { type JsonObject, listAt, textAt } from "../../../core/json/json.ts";
import { appKinds } from "../../../core/kube/gitops-app.ts";
import type { ObjectRef } from "../../../core/kube/kube.ts";
import type { Clusters } from "../../../core/ports/clusters.ts";
import type { CommitChange } from "../../../core/records/git.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import { isArgo } from "../../../kubernetes/gitops/app.ts";
import { argoSources, comparedRevision } from "../../../kubernetes/gitops/argo-history.ts";
import { type Live, readLive } from "../../../kubernetes/live/live.ts";
import { followedSources, isOnBranch } from "../plan/follows.ts";
import { readSources } from "../plan/generators.ts";
import { type AppState, argoState, type ContainsCommit, fluxState, parseCommit } from "./app-state.ts";
import type { CommitRun } from "./run.ts";

export interface ObservedApp extends Live {
  readonly state: AppState;
  /** For Argo CD: whether each source follows the commit's branch. */
  readonly follows: readonly boolean[];
  /** For Flux: the GitRepository, if it follows that branch. */
  readonly source: Live | null;
  /** Whether its controller has read the commit, also while the app is suspended. */
  readonly hasFetched: () => Promise<boolean>;
}

export type ReadApp = (ref: ObjectRef) => Promise<ObservedApp | Refusal>;

/** `clusters` are the requester's. The host's answers are kept, since an app is read again and again. */
export function appReader(run: CommitRun, clusters: Clusters, commit: string): ReadApp {
  const { repository, change, id: token } = run;
  const cache = new Map([[commit, true]]);
  let defaultBranch: string | undefined;
  return async (ref) => {
    const defaultHead = defaultBranch === undefined ? await repository.head("") : { branch: defaultBranch };
    if (isRefusal(defaultHead)) return defaultHead;
    defaultBranch = defaultHead?.branch;
    const app = await readLive(clusters, ref);
    if (isRefusal(app)) return app;
    const { object } = app;
    const sources = await readSources(clusters, app);
    if (isRefusal(sources)) return sources;
    const [related = null] = sources;
    const branch = { repository, commit, branch: change.branch, isDefault: defaultBranch === change.branch };
    const followed = followedSources({ object, related: related ? [related.object] : [] }, [repository])
      .filter(({ revision }) => isOnBranch(branch, revision))
      .map(({ index }) => index);
    const follows = argoSources(object.spec).map((_, index) => followed.includes(index));
    const source = followed.length > 0 ? related : null;
    const hostErrors: Refusal[] = [];
    const contains: ContainsCommit = async (revision) => {
      if (!/^[0-9a-f]{7,64}$/.test(revision)) return false;
      const missing = cache.has(revision) ? null : await repository.commitsBetween(revision, commit);
      if (!isRefusal(missing)) cache.set(revision, cache.get(revision) ?? missing?.commits.length === 0);
      // A revision that the host does not have, as after a forced push, is not after the commit.
      else if (missing.code === "target-unreachable") hostErrors.push(missing);
      return cache.get(revision) === true;
    };
    const state = await (isArgo(object)
      ? argoState(object, { follows, contains, token })
      : fluxState(object, { source: source?.object ?? null, isChanged: isChangedByParent(change, object), contains }));
    const fetched = isArgo(object)
      ? comparedRevision(object)
          .split(",")
          .filter((_, index) => follows[index])
      : [parseCommit(textAt(source?.object, "status", "artifact", "revision"))];
    const hasFetched = async () => (await Promise.all(fetched.map(contains))).every(Boolean);
    return hostErrors[0] ?? { ...app, state, follows, source, hasFetched };
  };
}

/** Values in a ConfigMap change without a new generation of the app. */
function isChangedByParent({ apps, objects }: CommitChange, app: JsonObject): boolean {
  const label = (key: string) => textAt(app, "metadata", "labels", `${appKinds.kustomization.group}/${key}`);
  const hasParent = apps.some(
    ({ app: planned }) => planned.name === label("name") && planned.namespace === label("namespace"),
  );
  const values = listAt(app, "spec", "valuesFrom").map((entry) => textAt(entry, "name"));
  return hasParent && !objects.some(({ object }) => object.kind.kind === "ConfigMap" && values.includes(object.name));
}
