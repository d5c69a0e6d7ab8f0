// Converts a command's target into the places that policy rules match.

import type { Kind } from "../../core/kube/kube.ts";
import type { Place } from "../../core/policy/policy.ts";
import type { Clusters } from "../../core/ports/clusters.ts";
import type { Target } from "../../core/verbs/params.ts";

/** Labels are known only after a plan has read the object. Until then it may have any. */
export function resolvePlaces(clusters: Clusters, target: Target): readonly Place[] {
  if (target.kind === "everything") return clusters.all().map((info) => place(clusters, info.name, {}));
  if (target.kind === "cluster") return [place(clusters, target.cluster, { kind: target.listed ?? "" })];
  if (target.kind === "namespace")
    return [place(clusters, target.cluster, { namespace: target.namespace, kind: target.listed ?? "" })];
  const { object } = target;
  const kind = policyKind(object.kind);
  return [
    place(clusters, object.cluster, { namespace: object.namespace, kind, name: object.name, labelsKnown: false }),
  ];
}

/** As rules name it: `deployment.apps`. */
export const policyKind = ({ singular, group }: Kind): string => (group === "" ? singular : `${singular}.${group}`);

function place(clusters: Clusters, cluster: string, more: Partial<Place>): Place {
  const environment = clusters.get(cluster)?.info.environment ?? "";
  return { cluster, environment, namespace: null, kind: "", name: "", labels: {}, ...more };
}
