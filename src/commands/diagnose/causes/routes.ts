// Finds routes of the Gateway API that name a Gateway, a service or a port that does not exist.
import { at, listAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import type { Cause } from "../cause.ts";
import { servedWith } from "../custom/harm.ts";
import { backendRefsOf, isRoute, reliedOnBy } from "../custom/references.ts";
import { failuresOf } from "../custom/status.ts";
import { nameOf } from "../named.ts";
import type { World } from "../world.ts";

function missingIn(world: World, route: KubeObject): string | undefined {
  const gateways = reliedOnBy(route).filter(({ kind }) => kind === "Gateway");
  const [gateway] = gateways.every(world.isAbsent) ? gateways : [];
  if (gateway !== undefined) return `belongs to the Gateway ${gateway.namespace}/${gateway.name}, which does not exist`;
  return backendRefsOf(route).flatMap(({ port, ...service }) => {
    if (world.isAbsent(service)) return `leads to the service ${service.name}, which does not exist`;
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
    "A route of the Gateway API names a Gateway, a service or a port that does not exist, and no controller reports it.",
  shownBy: "The route's parentRefs and backendRefs, which were looked for.",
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
