// Lists the resources that only state what should be, as opposed to those that run once, such as a Job.

import { type Locator, resourceName } from "./kube.ts";

const groups: ReadonlySet<string> = new Set([
  "apiextensions.k8s.io",
  "apps",
  "autoscaling",
  "gateway.networking.k8s.io",
  "monitoring.coreos.com",
  "networking.istio.io",
  "networking.k8s.io",
  "policy",
  "rbac.authorization.k8s.io",
  "scheduling.k8s.io",
  "storage.k8s.io",
]);

const resources: ReadonlySet<string> = new Set([
  ...["configmaps", "limitranges", "namespaces", "persistentvolumeclaims", "persistentvolumes", "resourcequotas"],
  ...["secrets", "serviceaccounts", "services", "cronjobs.batch", "rollouts.argoproj.io", "scaledobjects.keda.sh"],
  ...["certificates.cert-manager.io", "issuers.cert-manager.io", "externalsecrets.external-secrets.io"],
]);

/** Any other resource may do its work and then be removed, so its absence does not show that it never existed. */
export const isDeclarative = (object: Pick<Locator, "kind">): boolean =>
  groups.has(object.kind.group) || resources.has(resourceName(object));
