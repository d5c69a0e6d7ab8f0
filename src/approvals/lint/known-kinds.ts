// Lists the built-in Kubernetes kinds. Any other kind in one of these API groups never matches.
// Source: kubernetes/api, the packages of each group; only groups whose kinds have been stable for years.

const kinds: Readonly<Record<string, readonly string[]>> = Object.assign(Object.create(null) as Record<string, never>, {
  "": [
    "binding",
    "componentstatus",
    "configmap",
    "endpoints",
    "event",
    "limitrange",
    "namespace",
    "node",
    "persistentvolume",
    "persistentvolumeclaim",
    "pod",
    "podtemplate",
    "replicationcontroller",
    "resourcequota",
    "secret",
    "service",
    "serviceaccount",
    // This is not a Kubernetes kind. It names what a role in another system grants.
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

/** The kinds to suggest instead; null if the kind may exist (known, a wildcard, or in an extensible group). */
export function suggestedKinds(kind: string): readonly string[] | null {
  const [word = "", ...rest] = kind.split(".");
  const group = rest.join(".");
  const known = kinds[group];
  if (kind.includes("*") || known === undefined || known.includes(word)) return null;
  const all = Object.entries(kinds).flatMap(([api, words]) => words.map((k) => (api === "" ? k : `${k}.${api}`)));
  return group === "" ? all : known.map((k) => `${k}.${group}`);
}
