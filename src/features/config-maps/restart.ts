// Restarts one user of a ConfigMap, once: the call is audited before it is sent, and looked up before it is sent again.

import { formatRestartTime, lastRestartTime, restartChange } from "../../changes/drafts/restart.ts";
import { textAt } from "../../core/json/json.ts";
import { fullName, type ObjectRef, requestAnnotation } from "../../core/kube/kube.ts";
import type { WriteOutcome } from "../../core/ports/cluster-writes.ts";
import type { Cluster } from "../../core/ports/clusters.ts";
import type { Request } from "../../core/records/request.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import {
  checkStillAllowed,
  clustersAs,
  freshContextAsRequester,
  writeDeadlineMs,
} from "../../dispatch/api/execution.ts";
import { checkNotStopped } from "../../dispatch/api/policy.ts";
import type { ExecutionContext } from "../../dispatch/handling.ts";
import { type Live, refuseGone, requireCluster } from "../../kubernetes/live/live.ts";
import { type HeldRequest, record } from "./record.ts";

export interface RestartTask extends HeldRequest {
  readonly execution: ExecutionContext;
}

/** One attempt. Returns the workload's time of restart once it has one, or a refusal, which is `busy` to try again. */
export async function restartOnce(task: RestartTask, ref: ObjectRef): Promise<string | Refusal> {
  const { deps, id } = task;
  const request = await deps.store.requests.get(id);
  if (request === null) throw new Error(`request ${id} is gone`);
  const cluster = await clusterForRestart(task, request, ref);
  if (isRefusal(cluster)) return cluster;
  const object = await cluster.readToWrite(ref);
  if (isRefusal(object)) return object;
  if (object === null || textAt(object, "metadata", "uid") !== ref.uid) return refuseGone(ref);
  const live = { ref, object };
  const [name, time] = [fullName(ref), lastRestartTime(live)];
  const sent = request.execution?.restarts?.find((restart) => restart.object === name);
  if (sent?.isDone === true) return time;
  if (sent === undefined || sent.from === time)
    return (await checkStillAllowed(deps, request)) ?? send(task, cluster, live);
  // A later restart by somebody else has brought the new values too.
  const isOwn = textAt(object, "metadata", "annotations", requestAnnotation) === id;
  const says = isOwn ? "The restart had arrived." : "It has been restarted since.";
  await record(task, { restart: { ...sent, isDone: true }, event: { code: "write.done", object: name, says } });
  return time;
}

/** The policy has decided it as `restart`, so it has that verb's role. A pull request may have waited for days. */
async function clusterForRestart(task: RestartTask, request: Request, ref: ObjectRef): Promise<Cluster | Refusal> {
  const acting = await freshContextAsRequester(task.execution, request);
  const person = isRefusal(acting) ? acting : acting.requester;
  return isRefusal(person) ? person : requireCluster(clustersAs(task.deps.clusters, person, "restart"), ref.cluster);
}

/** The workload's version guards the call, so of two attempts only one can land. */
async function send(task: RestartTask, cluster: Cluster, live: Live): Promise<string | Refusal> {
  const { deps, id } = task;
  const [object, from] = [fullName(live.ref), lastRestartTime(live)];
  // A Rollout evicts only the pods that are older, and its times have no fractions of a second.
  const next = formatRestartTime(deps.clock.now() + 1_000);
  const time = next === from ? formatRestartTime(deps.clock.now() + 2_000) : next;
  const { call } = restartChange(live, time);
  const restart = { object, from, isDone: false };
  const says = `Restart it for the changed values: ${call.method} ${call.path}`;
  const intended = await record(task, { restart, event: { code: "write.intended", object, says } });
  if (isRefusal(intended)) return intended;
  const checkBeforeSend = async () =>
    (await checkNotStopped(deps, intended)) ??
    (deps.clock.now() + writeDeadlineMs <= (intended.execution?.leaseUntil ?? 0) ? null : "late");
  const why = await checkBeforeSend();
  const options = { fresh: live.object, requestId: id, deadlineMs: writeDeadlineMs, checkBeforeSend };
  const outcome: WriteOutcome = why === null ? await cluster.write(call, options) : { kind: "not-sent", why };
  if (outcome.kind === "written") {
    const event = { code: "write.done", object, says: "Restarted." } as const;
    await record(task, { restart: { ...restart, isDone: true }, event });
    return time;
  }
  const refusal = toRefusal(outcome);
  const known = outcome.kind === "unknown" ? "unknown" : "not-written";
  await record(task, { event: { code: "write.failed", object, says: refusal.message, known } });
  return refusal;
}

function toRefusal(outcome: Exclude<WriteOutcome, { kind: "written" }>): Refusal {
  if (outcome.kind === "refused") return outcome.refusal;
  if (outcome.kind === "not-sent" && isRefusal(outcome.why)) return outcome.why;
  return refuse("busy", ("says" in outcome && outcome.says) || "The call was not taken.", "");
}
