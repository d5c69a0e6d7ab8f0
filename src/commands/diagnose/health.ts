// Gives the causes of a diagnosis the shared judgement of each workload's health.
import { memoizeWeak } from "../../core/async/memoize.ts";
import type { KubeObject } from "../../core/kube/kube.ts";
import { judgeIn } from "../../kubernetes/health/judge.ts";
import type { Health, Symptom } from "../../kubernetes/health/symptom.ts";
import type { Finding } from "./finding.ts";
import { keyOf, type Named, nameOf } from "./named.ts";
import type { World } from "./world.ts";

/** Their pods are meant to keep running. Jobs and single runs have causes of their own. */
const servingKinds = ["Deployment", "StatefulSet", "DaemonSet", "Rollout"];

export const servingWorkloads = (world: World): readonly KubeObject[] => servingKinds.flatMap(world.all);

const judgeOf = memoizeWeak((world: World) => {
  const evictions = world.all("Event").filter(({ reason }) => reason === "Evicted");
  const events = Map.groupBy(evictions, (event) => nameOf(event).namespace);
  const watched = Map.groupBy(world.watched, ({ namespace }) => namespace);
  return memoizeWeak((workload: KubeObject): Health => {
    const { namespace } = nameOf(workload);
    const past = { events: events.get(namespace) ?? [], watched: watched.get(namespace) ?? [] };
    return judgeIn(world, { workload, pods: world.pods(workload), ...past, now: world.at });
  });
});

export const healthOf = (world: World, workload: KubeObject): Health => judgeOf(world)(workload);

const symptomsByPod = memoizeWeak(({ symptoms }: Health) => Map.groupBy(symptoms, ({ pod }) => pod));

export const symptomsOf = (world: World, pod: KubeObject): readonly Symptom[] =>
  symptomsByPod(healthOf(world, world.workload(pod))).get(nameOf(pod).name) ?? [];

export const podOf = (workload: KubeObject, { pod }: Symptom): Named => ({
  ...nameOf(workload),
  kind: "Pod",
  name: pod,
});

/** The effect of findings on one workload. */
export interface Harm {
  readonly workload: Named;
  readonly health: Health;
  /** The symptoms of the harmed pods, without past ones that are only noted. */
  readonly symptoms: readonly Symptom[];
}

export function harmsOf(world: World, findings: readonly Pick<Finding, "harmed">[]): readonly Harm[] {
  const named = new Map(findings.flatMap(({ harmed }) => harmed).map((one) => [keyOf(one), one]));
  const objects = [...named.values()]
    .filter(({ kind }) => kind === "Pod" || servingKinds.includes(kind))
    .map(world.get)
    .filter((one) => one !== undefined);
  const counts = (one: Symptom): boolean => one.isPresent || one.level !== "noted";
  return [...new Set(objects.map(world.workload))].map((workload) => {
    const health = healthOf(world, workload);
    const symptoms = health.symptoms.filter((one) => counts(one) && named.has(keyOf(podOf(workload, one))));
    return { workload: nameOf(workload), health, symptoms };
  });
}

/** All harmed pods are ready, and have run past the time of their next expected failure. */
export const isRecovering = (harms: readonly Harm[]): boolean =>
  harms.some(({ symptoms }) => symptoms.length > 0) && harms.every(({ health }) => health.state === "recovering");
