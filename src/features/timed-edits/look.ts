// Reads the object of a timed edit, its pods and its history, and has them judged.

import { judgeHistory } from "../../changes/history/judge.ts";
import type { FieldReturn } from "../../changes/history/returns.ts";
import { hasTemporaryValue } from "../../changes/history/timed-fields.ts";
import { fullName, type KubeObject } from "../../core/kube/kube.ts";
import type { Cluster, Clusters } from "../../core/ports/clusters.ts";
import { podSpecPath, startsWith } from "../../core/records/edit.ts";
import type { Request } from "../../core/records/request.ts";
import type { OldPods, TimedEdit } from "../../core/records/timed-edit.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { hasRedactedText } from "../../core/secrets/secret-tag.ts";
import { clustersAs } from "../../dispatch/api/execution.ts";
import { listStarted, readHistory } from "../../dispatch/api/history.ts";
import type { Deps } from "../../dispatch/deps.ts";
import { requireCluster } from "../../kubernetes/live/live.ts";
import { type Changed, type FoundPods, findStaleByConfigMap } from "./pods/of-config-map.ts";
import { findStaleByTemplate } from "./pods/of-template.ts";
import { findRequester } from "./requester.ts";

export interface Timed {
  readonly edit: TimedEdit;
  /** Its request. */
  readonly change: Request;
}

export interface Look {
  readonly live: KubeObject | null;
  readonly fields: readonly FieldReturn[];
  readonly oldPods: OldPods | undefined;
}

interface Reader {
  readonly clusters: Clusters;
  /** The requester can't read the object, and people were called. */
  readonly isShutOut?: boolean;
  readonly hasLeft?: boolean;
}

export const lostValuesRefusal = (): Refusal =>
  refuse("request-unreadable", "The original values can't be decrypted, since the encryption key was lost.", "");

/** Without the requester the bot reads as itself, so that the calls end once it is done by hand. */
export async function lookAsRequester(deps: Deps, timed: Timed): Promise<Look | Refusal> {
  const { edit, change } = timed;
  const person = await findRequester(deps, change);
  if (isRefusal(person) && person.code === "identity-unknown") return person;
  const wasCalled = edit.trouble !== undefined;
  const hasLeft = isRefusal(person);
  const own = isRefusal(person)
    ? person
    : await look(deps, timed, { clusters: clustersAs(deps.clusters, person, edit.invocation.verb) });
  if (!isRefusal(own) || !(wasCalled || hasLeft)) return own;
  const other = await look(deps, timed, { clusters: deps.clusters, isShutOut: wasCalled, hasLeft });
  return isRefusal(other) ? own : other;
}

export async function look(
  { store, clock }: Deps,
  timed: Timed,
  { clusters, isShutOut = false, hasLeft = false }: Reader,
): Promise<Look | Refusal> {
  const { edit, change } = timed;
  // Against a tag, the temporary value would look like somebody else's change.
  if (edit.isUnreadable === true && edit.fields.some(({ after }) => hasRedactedText(after))) return lostValuesRefusal();
  const cluster = requireCluster(clusters, edit.object.cluster);
  if (isRefusal(cluster)) return cluster;
  const live = await cluster.read(edit.object);
  if (isRefusal(live)) return live;
  const gone = edit.fields.filter((field) => live === null || !hasTemporaryValue(live, field));
  const found = await findStalePods(cluster, { edit, plan: change.plan, live, fields: gone });
  if (isRefusal(found) && !(hasLeft && isShutOut)) return found;
  const { pods, oldPods } = isRefusal(found) ? { pods: null, oldPods: edit.oldPods } : found;
  const judged = judgeHistory(await readHistory(store, edit.object));
  const requests = gone.length === 0 ? [] : await listStarted(store, fullName(edit.object));
  const hasArrived = change.state === "done";
  return {
    live,
    oldPods,
    fields: judged.returns({ edit, live, pods, requests, now: clock.now(), hasArrived, isShutOut }),
  };
}

/** While the object has all its temporary values, no pod is read. */
async function findStalePods(cluster: Cluster, changed: Changed): Promise<FoundPods | Refusal> {
  const { edit, live, fields } = changed;
  if (fields.length > 0 && edit.object.kind.kind === "ConfigMap") return findStaleByConfigMap(cluster, changed);
  if (live === null) return { pods: [] };
  const ofPods = fields.filter(({ path }) => startsWith(path, podSpecPath));
  const pods = await findStaleByTemplate(cluster, { ref: edit.object, object: live }, ofPods);
  return isRefusal(pods) ? pods : { pods };
}
