// Stops the Argo CD sync of a request that has ended, so that it does not deploy later when nobody expects it.
// Like the undo of a temporary change, it asks no policy, and neither a halt nor a freeze holds it back.

import { mergePatch } from "../../changes/drafts/change.ts";
import { type JsonObject, textAt } from "../../core/json/json.ts";
import { type Call, fieldManager, type ObjectRef, pathOf } from "../../core/kube/kube.ts";
import type { Cluster } from "../../core/ports/clusters.ts";
import type { Job } from "../../core/ports/stored-jobs.ts";
import type { Request } from "../../core/records/request.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { minuteMs } from "../../core/time/duration.ts";
import { nextStopStep } from "../../kubernetes/gitops/stop-operation.ts";
import { requireCluster } from "../../kubernetes/live/live.ts";
import { checkSamePerson, lookUpRequester } from "../decide/requester.ts";
import type { Deps } from "../deps.ts";
import { clustersAs, writeDeadlineMs } from "../execute/context.ts";
import { fenceObject } from "../execute/unknown-outcome.ts";
import { hasIntent, recordDelay, recordEnd, recordIntent, type StopContext } from "./record.ts";
import { findStartedSync, stopClaim } from "./started.ts";

const pollMs = 3_000;
const recheckMs = 15_000;
const slowPollMs = 60_000;
/** After this long, people are told that the sync has not stopped, and the job runs less often. */
const lateAfterMs = 2 * minuteMs;
/** A controller that writes the status in between makes a write stale. */
const maxAttempts = 5;

/** The job repeats until a read shows that the sync is over. It is idempotent. */
export async function stopSync(deps: Deps, job: Job): Promise<undefined | { readonly againAt: number }> {
  const request = await deps.store.requests.get(job.request);
  const sync = request && findStartedSync(request);
  if (request === null || sync === null) return undefined;
  const stopping = { request, ...sync };
  const result = await tryToStop(deps, stopping);
  const isLate = deps.clock.now() - (request.endedAt ?? 0) >= lateAfterMs;
  if (result === "over") return undefined;
  // A controller that was processing the operation finishes its pass, and then writes its state back.
  if (result === "stopped") return isLate ? undefined : { againAt: deps.clock.now() + recheckMs };
  if (result !== "under-way") await recordDelay(deps, stopping, result.message);
  else if (isLate) await recordDelay(deps, stopping, "Argo CD has not confirmed the termination.");
  return { againAt: deps.clock.now() + (isLate ? slowPollMs : pollMs) };
}

/** Returns `over` if the sync ended without the bot. After a write, the next poll reads the result. */
async function tryToStop(deps: Deps, context: StopContext): Promise<"over" | "stopped" | "under-way" | Refusal> {
  const { request, object, token } = context;
  const cluster = await clusterAsStarter(deps, request, object);
  if (isRefusal(cluster)) return cluster;
  for (let attempt = 1; attempt <= maxAttempts; attempt += 1) {
    const fresh = await cluster.readToWrite(object);
    if (isRefusal(fresh)) return fresh;
    const isSame = fresh !== null && textAt(fresh, "metadata", "uid") === object.uid;
    const step = nextStopStep(isSame ? fresh : {}, token, deps.clock.now());
    if (step.kind === "terminating") return "under-way";
    if (step.kind === "over") {
      // The call may still be in flight. Bumping the object's version makes it fail.
      const fenced =
        isSame && mayLandLate(request) && (await fenceObject(cluster, { change: { object }, fresh, request }));
      if (fenced && fenced.kind === "refused") return fenced.refusal;
      if (fenced && fenced.kind !== "written") continue;
      await recordEnd(deps, context, step.phase);
      return (await hasIntent(deps, context)) ? "stopped" : "over";
    }
    await recordIntent(deps, context, step.kind);
    const options = { fresh, requestId: stopClaim(request.id), deadlineMs: writeDeadlineMs };
    const sent = await cluster.write(buildStopCall(object, step.patch), options);
    if (sent.kind === "refused") return sent.refusal;
    if (sent.kind !== "stale") break;
  }
  return "under-way";
}

const mayLandLate = ({ execution }: Request): boolean =>
  execution?.steps.some(({ state }) => state === "intended" || state === "unknown") === true ||
  execution?.commit?.syncs?.at(-1)?.isAnswered === false;

const buildStopCall = (object: ObjectRef, body: JsonObject): Call => ({
  method: "PATCH",
  path: pathOf(object),
  query: { fieldManager, fieldValidation: "Strict" },
  contentType: mergePatch,
  body,
  guard: "body-metadata",
});

/** Uses the rights that started the work. They outlast the requester's membership and sign-in. */
export async function clusterAsStarter(
  deps: Deps,
  request: Request,
  { cluster }: ObjectRef,
): Promise<Cluster | Refusal> {
  const stored = request.execution?.as;
  const person = stored ?? (await lookUpRequester(deps, request));
  if (isRefusal(person)) return person;
  const mismatch = stored === undefined ? checkSamePerson(request.requester, person) : null;
  const verb = request.execution?.commit === undefined ? request.plan.verb : "sync";
  return mismatch ?? requireCluster(clustersAs(deps.clusters, person, verb), cluster);
}
