// Checks that a person may read the logs behind a validation result, even if somebody else has stored it.

import type { ObjectRef } from "../../core/kube/kube.ts";
import type { Person } from "../../core/person.ts";
import type { Cluster } from "../../core/ports/clusters.ts";
import type { Validation } from "../../core/records/quality.ts";
import { isRefusal, type Refusal, refuse, refuseForbidden } from "../../core/refusal.ts";
import { checksPort } from "../checks/port.ts";
import { shortName } from "./model/dataset.ts";

/** Asks the policy about the log of a Job or a pod. Returns null if it may be read. */
export type LogRules = (object: ObjectRef) => Refusal | null;

export function makeLogRules(deps: Parameters<typeof checksPort>[0], person: Person): LogRules {
  return (object) => {
    const denied = checksPort(deps, person).denies("logs", [{ kind: "object", object }]);
    if (denied === null) return null;
    return refuse("denied-by-policy", `Results are read from logs. ${denied}`, "Details: `/ops can-i logs`");
  };
}

export async function checkMayReadLogs(
  cluster: Cluster,
  { person, rules, dataset }: { readonly person: Person; readonly rules: LogRules; readonly dataset: ObjectRef },
  logs: readonly Pick<Validation, "job" | "pod">[],
): Promise<Refusal | null> {
  const [jobs, pods] = await Promise.all([
    cluster.kindOfManifest("batch/v1", "Job"),
    cluster.kindOfManifest("v1", "Pod"),
  ]);
  if (isRefusal(jobs)) return jobs;
  if (isRefusal(pods)) return pods;
  for (const { job, pod } of logs) {
    const baseRef = { ...dataset, uid: "" };
    const denied =
      rules({ ...baseRef, kind: jobs, name: job }) ??
      (pod === null ? null : rules({ ...baseRef, kind: pods, name: pod }));
    if (denied !== null) return denied;
  }
  const { namespace } = dataset;
  const access = { verb: "get", group: "", resource: "pods", subresource: "log", namespace };
  const answer = await cluster.canI({ kind: "person", person, role: null }, access);
  if (isRefusal(answer)) return answer;
  if (answer.allowed) return null;
  return refuseForbidden(
    `The results of ${shortName(dataset)} are read from logs. ${person.runsAs?.user ?? "You"} may not read logs in ${namespace}.`,
    `To see who may: \`/ops who-can get pods/log -n ${namespace}\``,
  );
}
