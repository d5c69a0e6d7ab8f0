// Lists the workloads and entrances that a root cause takes down, with names that outlast their pods.
import { workloadOf } from "../../kubernetes/pod-workload.ts";
import { keyOf, type Named } from "./named.ts";
import type { Ranked } from "./rank.ts";
import type { World } from "./world.ts";

export interface Affected {
  /** The object to fix. A pod's workload stands for the pod. */
  readonly subject: Named;
  /** Also pods without a controller. */
  readonly workloads: readonly Named[];
  readonly entrances: readonly Named[];
}

const workloadKinds = ["Pod", "Deployment", "StatefulSet", "DaemonSet", "Rollout", "ReplicaSet"];
const entranceKinds = /^(?:Service|Ingress|\w+Route)$/;

export function affectedBy(world: World, root: Ranked): Affected {
  const lasting = (named: Named): Named => {
    const pod = named.kind === "Pod" ? world.get(named) : undefined;
    const [kind = "", name] = pod === undefined ? [] : workloadOf(pod).split("/");
    return name === undefined ? named : { kind, namespace: named.namespace, name };
  };
  const harmed = [root, ...root.explains].flatMap((one) => one.harmed);
  return {
    subject: lasting(root.object),
    workloads: unique(harmed.filter(({ kind }) => workloadKinds.includes(kind)).map(lasting)),
    entrances: unique(root.explains.map(({ object }) => object).filter(({ kind }) => entranceKinds.test(kind))),
  };
}

const unique = (all: readonly Named[]): readonly Named[] =>
  [...new Map(all.map((one) => [keyOf(one), one]))].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, one]) => one);
