// Routine check that finds failing workloads, pods and nodes, with the cause that `diagnose` finds.

import type { Overview, UnhealthyPod } from "../../../core/ports/clusters.ts";
import { noSystems } from "../../../core/ports/systems.ts";
import { isRefusal } from "../../../core/refusal.ts";
import type { Check, SuggestedFix, Verdict } from "../../../core/verbs/check.ts";
import { inClusters } from "../../../kubernetes/live/in-clusters.ts";
import { runDiagnosis } from "../../cluster/diagnose.ts";
import { commandOf, formatTarget } from "../../diagnose/gather/command.ts";
import { withinPolicy } from "../../diagnose/gather/within-policy.ts";
import { keyOf, type Named } from "../../diagnose/named.ts";
import type { Ranked } from "../../diagnose/rank.ts";
import { shortName } from "../findings/fixes.ts";

export const health: Check = {
  name: "health",
  set: "daily",
  run: inClusters(async ({ ports, cluster, scope, namespace, person }) => {
    const denied = ports.checks.denies("diagnose", [scope]) ?? ports.checks.denies("status", [scope]);
    if (denied !== null) return [{ unchecked: denied }];
    const { name } = cluster.info;
    const clusters = await withinPolicy(ports, scope, person);
    const seen = await runDiagnosis({ clusters, clock: ports.clock, systems: noSystems }, scope, person.zone);
    if (isRefusal(seen)) return [{ unchecked: seen.message }];
    const overview = await cluster.lookOver(
      namespace === null ? { kind: "cluster" } : { kind: "namespace", namespace },
    );
    if (isRefusal(overview)) return [{ unchecked: overview.message }];
    if (!overview?.live) return [{ unchecked: `The bot has no current view of cluster ${name}.` }];
    const { causes, unread, stopped } = seen.diagnosis;
    // Only an object's first problem counts. A diagnosis examines only a few objects, and the overview has all.
    return [
      ...(overview.isPartial ? [{ unchecked: `You may list only some workloads and pods on ${name}.` }] : []),
      ...unread.filter((one) => !stopped.includes(one)).map((unchecked) => ({ unchecked })),
      ...causes.map((cause) => failing(cause.on, cause.says, fixFor(cause, name))),
      ...fromOverview({ ...overview, troubled: overview.troubled.filter((pod) => !isOfFailedCron(pod, causes)) }, name),
    ];
  }),
};

/** The CronJob has a finding of its own. It names its Jobs after the minute of their start. */
const isOfFailedCron = ({ namespace, workload }: UnhealthyPod, causes: readonly Ranked[]): boolean =>
  causes.some(
    ({ on }) =>
      on.kind === "CronJob" && on.namespace === namespace && workload.replace(/-\d+$/, "") === `Job/${on.name}`,
  );

function fromOverview({ workloads, troubled }: Overview, cluster: string): readonly Verdict[] {
  const withTrouble = new Set(troubled.map(({ namespace, workload }) => `${namespace} ${workload}`));
  const ofWorkloads = workloads.map(({ object, health: state, says }) => {
    const on = { kind: object.kind.kind, namespace: object.namespace ?? "", name: object.name };
    if (state === "progressing" && !withTrouble.has(`${on.namespace} ${on.kind}/${on.name}`))
      return { unchecked: `${on.kind} ${shortName(on)} is still rolling out.` };
    return state === "degraded" || state === "stuck"
      ? failing(on, says, diagnoseFix(on, cluster))
      : { key: keyOf(on), problem: null };
  });
  const ofPods = troubled.map(({ namespace, name: pod, workload, reason }) => {
    const [kind = "Pod", name = pod] = workload === "" ? [] : workload.split("/");
    return failing(
      { kind, namespace, name },
      `pod ${pod} is ${reason}`,
      diagnoseFix({ kind: "Pod", namespace, name: pod }, cluster),
    );
  });
  return [...ofWorkloads, ...ofPods];
}

const failing = (on: Named, says: string, fix: SuggestedFix): Verdict => ({
  key: keyOf(on),
  problem: { says: `${on.kind} ${shortName(on)}: ${says}`, isFailing: true, fix },
});

const diagnoseFix = (on: Named, cluster: string): SuggestedFix => ({
  label: "Diagnose",
  command: `diagnose ${formatTarget(on, cluster)}`,
});

function fixFor({ next, on }: Ranked, cluster: string): SuggestedFix {
  const step = next.find((one) => one.kind === "run");
  return step === undefined ? diagnoseFix(on, cluster) : { label: step.label, command: commandOf(step, cluster) };
}
