// Tells Kubernetes' built-in API groups from extensions.
// The suffix is not enough: extensions such as the Gateway API also end in `.k8s.io`.

const names = [
  "admissionregistration",
  "apiextensions",
  "apiregistration",
  "authentication",
  "authorization",
  "certificates",
  "coordination",
  "discovery",
  "events",
  "flowcontrol.apiserver",
  "internal.apiserver",
  "networking",
  "node",
  "rbac.authorization",
  "resource",
  "scheduling",
  "storage",
  "storagemigration",
];
const groups: ReadonlySet<string> = new Set(names.map((name) => `${name}.k8s.io`));

/** Groups without a dot (`apps`, the core group) are all Kubernetes' own. */
export function isBuiltInGroup(group: string): boolean {
  return !group.includes(".") || groups.has(group) || isMetricsGroup(group);
}

/** `metrics.k8s.io` and similar groups serve metrics under the names of the measured objects. */
export function isMetricsGroup(group: string): boolean {
  return group.endsWith("metrics.k8s.io");
}
