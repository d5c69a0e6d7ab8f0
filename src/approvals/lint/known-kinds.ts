// Kinds that Kubernetes itself has: a word that is none of them, in one of its own API groups, never matches.
// Source: kubernetes/api, the packages of each group; only those whose kinds have stood for years.

const kinds: Readonly<Record<string, readonly string[]>> = Object.assign(Object.create(null) as Record<string, never>, {
  "": [
    ...["binding", "componentstatus", "configmap", "endpoints", "event", "limitrange", "namespace", "node"],
    ...["persistentvolume", "persistentvolumeclaim", "pod", "podtemplate", "replicationcontroller", "resourcequota"],
    ...["secret", "service", "serviceaccount"],
    // Not of Kubernetes: what a role of another system gives.
    "membership",
  ],
  apps: ["controllerrevision", "daemonset", "deployment", "replicaset", "statefulset"],
  autoscaling: ["horizontalpodautoscaler"],
  batch: ["cronjob", "job"],
  policy: ["poddisruptionbudget"],
  "networking.k8s.io": ["ingress", "ingressclass", "ipaddress", "networkpolicy", "servicecidr"],
  "rbac.authorization.k8s.io": ["clusterrole", "clusterrolebinding", "role", "rolebinding"],
  "apiextensions.k8s.io": ["customresourcedefinition"],
});

/** null where it may well exist: with a star, or in a group that clusters add kinds to. */
export function kindsInstead(kind: string): readonly string[] | null {
  const [word = "", ...rest] = kind.split(".");
  const group = rest.join(".");
  const known = kinds[group];
  if (kind.includes("*") || known === undefined || known.includes(word)) return null;
  const all = Object.entries(kinds).flatMap(([of, words]) => words.map((one) => (of === "" ? one : `${one}.${of}`)));
  return group === "" ? all : known.map((one) => `${one}.${group}`);
}
