// Writes Kubernetes RBAC rules as JSON, and finds the rights that open streams.
import type { JsonObject } from "../json/json.ts";

/** One rule of a Role or ClusterRole (rbac.authorization.k8s.io/v1, PolicyRule). */
export interface RightsRule {
  readonly apiGroups: readonly string[];
  /** With subresources as `pods/log`. */
  readonly resources: readonly string[];
  readonly verbs: readonly string[];
  /** Empty: any name. */
  readonly resourceNames: readonly string[];
  readonly nonResourceURLs: readonly string[];
}

/** Formats a rule as in a role's `rules`, without empty fields. */
export function ruleJson(rule: RightsRule): JsonObject {
  return Object.fromEntries(Object.entries(rule).filter(([, values]) => values.length > 0));
}

/** Subresources that keep a connection open after the token and the binding are gone. */
const streams: readonly (readonly [group: string, resource: string])[] = [
  ["", "pods/exec"],
  ["", "pods/attach"],
  ["", "pods/portforward"],
  ["", "pods/proxy"],
  ["", "services/proxy"],
  ["", "nodes/proxy"],
];

/** Returns the rules' resources whose calls open streams. A resource wildcard includes them all. */
export function streamingResources(rules: readonly RightsRule[]): readonly string[] {
  return streams
    .filter(([group, resource]) =>
      rules.some(
        (rule) =>
          rule.verbs.some((verb) => verb === "*" || verb === "get" || verb === "create") &&
          rule.apiGroups.some((r) => r === "*" || r === group) &&
          rule.resources.some((r) => r === "*" || r === resource || r === `*/${resource.split("/")[1]}`),
      ),
    )
    .map(([, resource]) => resource);
}
