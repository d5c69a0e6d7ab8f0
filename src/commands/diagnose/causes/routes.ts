// Finds routes of the Gateway API or Istio that name a Gateway, a service, a port or a subset that does not exist.
import { at, listAt, mapAt, textAt } from "../../../core/json/json.ts";
import { type KubeObject, labelsOf } from "../../../core/kube/kube.ts";
import { selectorMatches } from "../../../kubernetes/selector.ts";
import { podsBehind } from "../backends.ts";
import type { Cause } from "../cause.ts";
import { servedWith } from "../custom/harm.ts";
import { backendRefsOf, isRoute, reliedOnBy, serviceOfHost } from "../custom/references.ts";
import { failuresOf } from "../custom/status.ts";
import { keyOf, type Named, nameOf } from "../named.ts";
import type { World } from "../world.ts";

/** A DestinationRule may also be in the mesh's root namespace, so only one in the service's namespace is conclusive. */
function checkSubset(world: World, service: Named, name: string): string | null {
  const rules = world
    .all("DestinationRule")
    .filter((rule) => serviceOfHost(rule, textAt(rule, "spec", "host")).some((one) => keyOf(one) === keyOf(service)));
  if (rules.length === 0) return null;
  const subset = rules.flatMap((rule) => listAt(rule, "spec", "subsets")).find((one) => textAt(one, "name") === name);
  if (subset === undefined) return "no DestinationRule defines";
  const found = world.get(service);
  const pods = found === undefined || !world.isListed("Pod", service.namespace) ? [] : podsBehind(world, found);
  const isEmpty =
    pods.length > 0 && !pods.some((pod) => selectorMatches({ matchLabels: mapAt(subset, "labels") }, labelsOf(pod)));
  return isEmpty ? "has no pods" : null;
}

function missingIn(world: World, route: KubeObject): string | undefined {
  const gateways = reliedOnBy(route).filter(({ kind }) => kind === "Gateway");
  const [gateway] = gateways.every(world.isAbsent) ? gateways : [];
  if (gateway !== undefined) return `belongs to the Gateway ${gateway.namespace}/${gateway.name}, which does not exist`;
  return backendRefsOf(route).flatMap(({ port, subset, ...service }) => {
    if (world.isAbsent(service)) return `leads to the service ${service.name}, which does not exist`;
    const unfit = subset === "" ? null : checkSubset(world, service, subset);
    if (unfit !== null) return `leads to the subset ${subset} of ${service.name}, which ${unfit}`;
    const ports = listAt(world.get(service), "spec", "ports").map((one) => at(one, "port"));
    const isThere = port === undefined || ports.length === 0 || ports.includes(port);
    return isThere ? [] : `leads to port ${port} of ${service.name}, which has only ${ports.join(", ")}`;
  })[0];
}

export const routeTargetMissing: Cause = {
  slug: "route-target-missing",
  layer: "network",
  comesFrom: [],
  means:
    "A route of the Gateway API or Istio names a Gateway, a service, a port or a subset that does not exist, and no controller reports it.",
  shownBy: "What the route names, which was looked for.",
  fix: "Correct the route, or create what it names.",
  find: (world) =>
    world.custom.filter(isRoute).flatMap((route) => {
      const missing = failuresOf(route).length > 0 ? undefined : missingIn(world, route);
      if (missing === undefined) return [];
      const on = nameOf(route);
      return [
        {
          object: on,
          since: null,
          harmed: [on, ...servedWith(world, route)],
          says: `${on.kind} ${on.name} ${missing}`,
          evidence: [{ says: "What the route names was looked for.", weight: 90, isSaid: true }],
          next: [{ kind: "run", label: "Describe", verb: "describe", on }],
        },
      ];
    }),
};
