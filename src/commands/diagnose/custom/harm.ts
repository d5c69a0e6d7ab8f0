// Decides which failures of custom resources count, and which objects they affect.
import { memoizeWeak } from "../../../core/async/memoize.ts";
import { listAt, textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import { dayMs, minuteMs } from "../../../core/time/duration.ts";
import { momentAt } from "../../../kubernetes/health/times.ts";
import { workloadsBehind } from "../backends.ts";
import { isArgoRollout } from "../custom.ts";
import { keyOf, type Named, nameOf } from "../named.ts";
import { needsOf } from "../needs.ts";
import { backendsOf, type World } from "../world.ts";
import { appsOf, isRoute, reliedOnBy, servedBy } from "./references.ts";
import { type Failure, failuresOf } from "./status.ts";

/** Operators need some minutes to create or change what they manage, and try again after an error. */
const usualMs = { working: 10 * minuteMs, error: 2 * minuteMs };

export interface Failing {
  readonly object: KubeObject;
  readonly failures: readonly Failure[];
  readonly isLasting: boolean;
  readonly isAsked: boolean;
}

export const failingResources = memoizeWeak((world: World): readonly Failing[] =>
  world.custom.flatMap((object) => {
    const all = isArgoRollout(object) ? [] : failuresOf(object);
    const isAsked = world.target !== null && keyOf(world.target) === keyOf(nameOf(object));
    if (all.length === 0 || (!isAsked && isHistory(world, object, all))) return [];
    const lasting = all.filter(
      ({ since, isError, isOutdated }) =>
        !isOutdated && world.at - (since ?? createdAt(object)) >= usualMs[isError ? "error" : "working"],
    );
    return [{ object, isAsked, isLasting: lasting.length > 0, failures: lasting.length > 0 ? lasting : all }];
  }),
);

const createdAt = (object: KubeObject): number => momentAt(object, "metadata", "creationTimestamp") ?? 0;

/** Kinds that record one attempt, and are kept after it. */
const attempts =
  /(?:Run|Backup|Restore|Workflow|Request|Order|Challenge|Job|Experiment|Revision|Snapshot|Report|Migration)(?:\.|$)/;

/** A failed attempt is history after a day, or once a later one of the same series exists. */
function isHistory(world: World, object: KubeObject, [first]: readonly Failure[]): boolean {
  if (!attempts.test(nameOf(object).kind)) return false;
  if (world.at - (first?.since ?? createdAt(object)) > dayMs) return true;
  return world
    .all(nameOf(object).kind)
    .some((one) => seriesOf(one) === seriesOf(object) && createdAt(one) > createdAt(object));
}

const seriesOf = (object: KubeObject): string =>
  `${nameOf(object).namespace} ${textAt(object, "metadata", "ownerReferences", 0, "name") || nameOf(object).name.replace(/-[^-]+$/, "")}`;

const workloadKinds = ["Deployment", "StatefulSet", "DaemonSet", "CronJob", "Rollout"];

/** The workloads that it owns or deploys, and the pods that it owns directly. */
export function ownedBy(world: World, object: KubeObject): readonly Named[] {
  const on = nameOf(object);
  const isIt = (app: Named): boolean =>
    app.kind === on.kind && app.name === on.name && ["", on.namespace].includes(app.namespace);
  const isOwned = (one: KubeObject | undefined, depth = 0): boolean =>
    one !== undefined && depth < 4 && (world.controller(one) === object || isOwned(world.controller(one), depth + 1));
  return [
    ...workloadKinds.flatMap(world.all).filter((one) => isOwned(one) || appsOf(one).some(isIt)),
    ...world.all("Pod").filter((pod) => world.controller(pod) === object),
  ].map(nameOf);
}

/**
 * Returns what it serves, up to the workloads, so that their diagnoses show it. Pods are left out, because they have
 * other causes.
 */
export function servedWith(world: World, object: KubeObject): readonly Named[] {
  const routes = world.custom.filter(
    (one) => isRoute(one) && reliedOnBy(one).some((to) => keyOf(to) === keyOf(nameOf(object))),
  );
  const served = [...routes.map(nameOf), ...[object, ...routes].flatMap(servedBy)];
  const behind = (named: Named): readonly KubeObject[] => {
    const service = named.kind === "Service" ? world.get(named) : undefined;
    if (service !== undefined) return workloadsBehind(world, service);
    if (named.kind !== "Secret") return [];
    const isIt = (one: Named): boolean => keyOf(one) === keyOf(named);
    const ingresses = world
      .all("Ingress")
      .filter((one) =>
        listAt(one, "spec", "tls").some((tls) =>
          isIt({ ...nameOf(one), kind: "Secret", name: textAt(tls, "secretName") }),
        ),
      );
    return [
      ...world
        .all("Pod")
        .filter((pod) => needsOf(pod).some(isIt))
        .map(world.workload),
      ...ingresses,
      ...ingresses.flatMap((one) =>
        backendsOf(one).flatMap((name) => behind({ ...nameOf(one), kind: "Service", name })),
      ),
    ];
  };
  const all = [...served.filter(({ kind }) => kind !== "Secret"), ...served.flatMap(behind).map(nameOf)];
  return [...new Map(all.map((one) => [keyOf(one), one])).values()];
}
