// Reads from the bot's two admission policy bindings what a cluster refuses.

import type { V1ValidatingAdmissionPolicyBinding } from "@kubernetes/client-node";
import { at, type Kube } from "../../../core/kube/fields.ts";
import { botObjectName } from "../../../core/kube/installation.ts";
import { refusingNamespaces } from "../../../core/kube/refusing-namespaces.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import { clusterConfig } from "../../../dispatch/api/plans.ts";
import type { Deps } from "../../../dispatch/deps.ts";
import { recordedShellsAnnotation, streamRulesName } from "../../../kubernetes/streams/rules.ts";
import type { Enforced } from "../model/enforced.ts";

const nothing: Enforced = { isKnown: true, writes: [], streams: [], admitsHolders: false };
const unknown: Enforced = { ...nothing, isKnown: false };

export async function readEnforced(deps: Deps, clusterName: string, namespace: string | null): Promise<Enforced> {
  const { installation, http } = deps.config;
  const cluster = deps.clusters.get(clusterName);
  // Nothing can be enforced without impersonation.
  if (cluster === null || clusterConfig(deps, clusterName)?.impersonation === undefined) return nothing;
  const kinds = await cluster.kinds();
  if (isRefusal(kinds)) return unknown;
  const kind = kinds.find(({ resource }) => resource === "validatingadmissionpolicybindings");
  if (kind === undefined) return nothing;
  const read = (name: string): Promise<Kube<V1ValidatingAdmissionPolicyBinding> | Refusal | null> =>
    cluster.read({ cluster: cluster.info.name, kind, namespace: null, name });
  const [writes, streams] = await Promise.all([read(botObjectName(installation)), read(streamRulesName(installation))]);
  if (isRefusal(writes) || isRefusal(streams)) return unknown;
  const isGranted = (name: string): boolean => namespace === null || name === namespace;
  const asksWebhook = at(streams, "spec", "paramRef") !== undefined;
  const knowsRecorded = at(streams, "metadata", "annotations", recordedShellsAnnotation) === "true";
  return {
    isKnown: true,
    writes: refusingNamespaces(writes).filter(isGranted),
    streams: refusingNamespaces(streams).filter(isGranted),
    admitsHolders: http.admissionWebhook && asksWebhook,
    refusesRecorded: !knowsRecorded || (asksWebhook && !http.admissionWebhook),
  };
}
