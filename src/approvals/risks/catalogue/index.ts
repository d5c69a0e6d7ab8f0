// Looks up what a custom resource of a widely used controller does, by API group and kind.
import type { Kind } from "../../../core/kube/kube.ts";
import type { Controller, Effect } from "./controller.ts";
import { deliveryControllers } from "./delivery.ts";
import { guardControllers } from "./guards.ts";
import { platformControllers } from "./platform.ts";
import { trafficControllers } from "./traffic.ts";

export const controllers: readonly Controller[] = [
  ...trafficControllers,
  ...deliveryControllers,
  ...guardControllers,
  ...platformControllers,
];

const effects = new Map<string, readonly Effect[]>();
for (const { groups, kinds } of controllers)
  for (const [effect, names = ""] of Object.entries(kinds) as [Effect, string][])
    for (const key of groups.flatMap((group) => names.split(" ").map((name) => kindKey(group, name))))
      effects.set(key, [...(effects.get(key) ?? []), effect]);

/** Returns null for a kind that is not in the catalogue. */
export function catalogueEffects({ group, kind }: Pick<Kind, "group" | "kind">): readonly Effect[] | null {
  return effects.get(kindKey(group, kind)) ?? effects.get(kindKey(group, "*")) ?? null;
}

function kindKey(group: string, kind: string): string {
  return `${group}/${kind.toLowerCase()}`;
}

/** The API server's built-in groups (https://kubernetes.io/docs/reference/kubernetes-api/), which no CRD can extend. */
const builtInGroups: ReadonlySet<string> = new Set([
  "",
  "apps",
  "autoscaling",
  "batch",
  "extensions",
  "policy",
  ...[
    "admissionregistration",
    "apiextensions",
    "apiregistration",
    "authentication",
    "authorization",
    "certificates",
  ].map((name) => `${name}.k8s.io`),
  ...[
    "coordination",
    "discovery",
    "events",
    "flowcontrol.apiserver",
    "internal.apiserver",
    "metrics",
    "networking",
  ].map((name) => `${name}.k8s.io`),
  ...["node", "rbac.authorization", "resource", "scheduling", "storage", "storagemigration"].map(
    (name) => `${name}.k8s.io`,
  ),
]);

export function isCustomKind({ group }: Pick<Kind, "group">): boolean {
  return !builtInGroups.has(group);
}
