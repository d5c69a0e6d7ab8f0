// Saves the log of a runbook step's Job, and shows it only to people who may read logs in its namespace.

import { decidePolicy } from "../../approvals/policy/policy.ts";
import { mapConcurrently } from "../../core/async/map-concurrently.ts";
import { textAt } from "../../core/json/json.ts";
import type { KubeObject } from "../../core/kube/kube.ts";
import type { Person } from "../../core/person.ts";
import { toPolicyRequester } from "../../core/policy/question.ts";
import type { Cluster } from "../../core/ports/clusters.ts";
import type { Plan } from "../../core/records/plan.ts";
import { objectChanges } from "../../core/records/plan.ts";
import type { Output, StepResult } from "../../core/records/run.ts";
import type { Refusal } from "../../core/refusal.ts";
import { isRefusal } from "../../core/refusal.ts";
import { redact } from "../../core/secrets/secrets.ts";
import { withoutColours } from "../../core/text/without-colours.ts";
import type { Deps } from "../../dispatch/deps.ts";
import { requireCluster } from "../../kubernetes/live/live.ts";
import { resolvePlaces } from "../../kubernetes/live/places.ts";
import { isJobKind } from "./model/step-verbs.ts";
import type { StepContext } from "./step-context.ts";
import { personOfStep } from "./step-context.ts";

const logLimits = { tailLines: 100, limitBytes: 16_000 };

/** Returns null if the step ran no Job, or the policy does not let the requester read logs there. */
export async function readOutput(context: StepContext, plan: Plan): Promise<Output | null> {
  const { deps } = context.handling;
  const job = objectChanges(plan.changes).find(
    (change) => change.operation === "create" && isJobKind(change.object.kind),
  )?.object;
  if (job === undefined) return null;
  const place = { cluster: job.cluster, namespace: job.namespace ?? "" };
  const person = await personOfStep(context);
  if (isRefusal(person) || !policyAllowsLogs(deps, person, place)) return null;
  const cluster = requireCluster(deps.clusters.as({ kind: "person", person, role: null }), job.cluster);
  const text = isRefusal(cluster) ? cluster : await newestLog(cluster, place.namespace, job.name);
  return { ...place, text: isRefusal(text) ? `(The log was not kept: ${text.message})` : redact(withoutColours(text)) };
}

async function newestLog(cluster: Cluster, namespace: string, job: string): Promise<string | Refusal> {
  const kind = await cluster.kindOfManifest("v1", "Pod");
  const pods = isRefusal(kind)
    ? kind
    : await cluster.list({ kind, namespace, labelSelector: `job-name=${job}`, limit: 50 });
  if (isRefusal(pods)) return pods;
  const created = (pod: KubeObject): string => textAt(pod, "metadata", "creationTimestamp");
  const [pod] = pods.items.toSorted((a, b) => created(b).localeCompare(created(a)));
  if (pod === undefined) return "(The log was not kept: the Job has no pod left.)";
  const container = textAt(pod, "spec", "containers", 0, "name");
  const log = await cluster.logs({
    namespace,
    pod: textAt(pod, "metadata", "name"),
    container,
    previous: false,
    ...logLimits,
  });
  return isRefusal(log) ? log : `${log.more ? "(Only the end of the log was kept.)\n" : ""}${log.text}`;
}

function policyAllowsLogs(deps: Deps, person: Person, { cluster, namespace }: Omit<Output, "text">): boolean {
  const places = resolvePlaces(deps.clusters, { kind: "namespace", cluster, namespace });
  const question = { args: {}, places, risks: [], dryRun: false, now: deps.clock.now() };
  return (
    decidePolicy(deps.policy(), { verb: "logs", verbKind: "read", who: toPolicyRequester(person), ...question })
      .kind === "allow"
  );
}

async function maySeeOutput(deps: Deps, person: Person, output: Output): Promise<boolean> {
  if (!policyAllowsLogs(deps, person, output)) return false;
  const access = { verb: "get", group: "", resource: "pods", subresource: "log", namespace: output.namespace };
  const answer = await deps.clusters.get(output.cluster)?.canI({ kind: "person", person, role: null }, access);
  return answer !== undefined && !isRefusal(answer) && answer.allowed;
}

export async function visibleResults(deps: Deps, run: string, person: Person): Promise<readonly StepResult[]> {
  const allowedByPlace = new Map<string, Promise<boolean>>();
  return mapConcurrently(await deps.store.runs.results(run), 4, async (result) => {
    const { output } = result;
    if (output === undefined) return result;
    const place = `${output.cluster}:${output.namespace}`;
    if (!allowedByPlace.has(place)) allowedByPlace.set(place, maySeeOutput(deps, person, output));
    return (await allowedByPlace.get(place))
      ? result
      : { ...result, output: { ...output, text: `(You can't read logs in ${place}.)` } };
  });
}
