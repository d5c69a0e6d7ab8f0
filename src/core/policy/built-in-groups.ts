// Which API groups Kubernetes itself brings. Extensions may call themselves `….k8s.io` too, as the Gateway API does.

const names = [
  ...["admissionregistration", "apiextensions", "apiregistration", "authentication", "authorization", "certificates"],
  ...["coordination", "discovery", "events", "flowcontrol.apiserver", "internal.apiserver", "networking", "node"],
  ...["rbac.authorization", "resource", "scheduling", "storage", "storagemigration"],
];
const groups: ReadonlySet<string> = new Set(names.map((name) => `${name}.k8s.io`));

/** Groups without a dot (`apps`, the core group) are all Kubernetes' own. */
export function isBuiltInGroup(group: string): boolean {
  return !group.includes(".") || groups.has(group) || isFigures(group);
}

/** `metrics.k8s.io` and its like serve figures under the names of the objects that they are about. */
export function isFigures(group: string): boolean {
  return group.endsWith("metrics.k8s.io");
}
