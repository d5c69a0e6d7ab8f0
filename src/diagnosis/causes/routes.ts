// Finds routes of the Gateway API or Istio that name a Gateway, a service, a port or a subset that does not exist.
import { at, listAt, mapAt, textAt } from "../../core/json/json.ts";
import { type KubeObject, labelsOf } from "../../core/kube/kube.ts";
import { selectorMatches } from "../../kubernetes/selectors/matches.ts";
import { servicePods } from "../backends.ts";
import type { Cause } from "../cause.ts";
import { affectedDownstream } from "../custom/harm.ts";
import { dependenciesOf, isRoute, routeBackendRefs, serviceOfRule } from "../custom/references.ts";
import { failuresOf } from "../custom/status.ts";
import { nameOf, type ObjectName, objectKey } from "../object-names.ts";
import type { Snapshot } from "../snapshot.ts";

/** A DestinationRule may also be in the mesh's root namespace, so only one in the service's namespace is conclusive. */
function checkSubset(snapshot: Snapshot, service: ObjectName, name: string): string | null {
  const rules = snapshot
    .all("DestinationRule")
    .filter((rule) => serviceOfRule(rule).some((host) => objectKey(host) === objectKey(service)));
  if (rules.length === 0) return null;
  const subset = rules
    .flatMap((rule) => listAt(rule, "spec", "subsets"))
    .find((entry) => textAt(entry, "name") === name);
  if (subset === undefined) return "no DestinationRule defines";
  const found = snapshot.get(service);
  const pods = found === undefined || !snapshot.isListed("Pod", service.namespace) ? [] : servicePods(snapshot, found);
  const isEmpty =
    pods.length > 0 && !pods.some((pod) => selectorMatches({ matchLabels: mapAt(subset, "labels") }, labelsOf(pod)));
  return isEmpty ? "has no pods" : null;
}

function findMissingTarget(snapshot: Snapshot, route: KubeObject): string | undefined {
  const gateways = dependenciesOf(route).filter(({ kind }) => kind === "Gateway");
  const [gateway] = gateways.every(snapshot.isAbsent) ? gateways : [];
  if (gateway !== undefined) return `belongs to the Gateway ${gateway.namespace}/${gateway.name}, which does not exist`;
  return routeBackendRefs(route).flatMap(({ port, subset, ...service }) => {
    if (snapshot.isAbsent(service)) return `leads to the service ${service.name}, which does not exist`;
    const subsetProblem = subset === "" ? null : checkSubset(snapshot, service, subset);
    if (subsetProblem !== null) return `leads to the subset ${subset} of ${service.name}, which ${subsetProblem}`;
    const ports = listAt(snapshot.get(service), "spec", "ports").map((entry) => at(entry, "port"));
    const hasPort = port === undefined || ports.length === 0 || ports.includes(port);
    return hasPort ? [] : `leads to port ${port} of ${service.name}, which has only ${ports.join(", ")}`;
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
  find: (snapshot) =>
    snapshot.custom.filter(isRoute).flatMap((route) => {
      const missing = failuresOf(route).length > 0 ? undefined : findMissingTarget(snapshot, route);
      if (missing === undefined) return [];
      const on = nameOf(route);
      return [
        {
          object: on,
          since: null,
          harmed: [on, ...affectedDownstream(snapshot, route)],
          message: `${on.kind} ${on.name} ${missing}`,
          evidence: [{ message: "What the route names was looked for.", weight: 90, isInSummary: true }],
          next: [{ kind: "run", label: "Describe", verb: "describe", on }],
        },
      ];
    }),
};
