// Checks whether two contexts lead to the same cluster, from its answers.
// The address is not enough, because a proxy, a TLS name or the credential may select the cluster behind it.
import { textAt } from "../../../core/json/json.ts";
import { isRefusal } from "../../../core/refusal.ts";
import { readClusterUid } from "../identity.ts";
import { metadataOnly, type Reader } from "./visit.ts";

/**
 * A bot that has no rights yet can't read the cluster's uid. But each answer names one of the cluster's FlowSchemas by its
 * uid, and an admin can list those. Source: kubernetes.io/docs/reference/debug-cluster/flow-control
 */
export interface Fingerprint {
  /** The uid of the namespace kube-system. Here and below, null means unknown. */
  readonly uid: string | null;
  readonly flowSchema: string | null;
  readonly allFlowSchemas: readonly string[] | null;
}

export async function readFingerprint({ api, flowSchema, list }: Reader): Promise<Fingerprint> {
  const [uid, listed] = await Promise.all([
    readClusterUid(api),
    list("/apis/flowcontrol.apiserver.k8s.io/v1/flowschemas", metadataOnly),
  ]);
  const all = listed?.map((schema) => textAt(schema, "metadata", "uid")) ?? null;
  // A header that the cluster's own list lacks came from a gateway.
  const isFromCluster = flowSchema !== "" && all?.includes(flowSchema) !== false;
  return {
    uid: isRefusal(uid) ? null : uid,
    flowSchema: isFromCluster ? flowSchema : null,
    allFlowSchemas: isFromCluster ? all : null,
  };
}

/** Returns null if the answers are inconclusive. */
export function isSameCluster(a: Fingerprint, b: Fingerprint): boolean | null {
  if (a.uid !== null && b.uid !== null) return a.uid === b.uid;
  if (a.flowSchema === null || b.flowSchema === null) return null;
  if (a.flowSchema === b.flowSchema) return true;
  return a.allFlowSchemas?.includes(b.flowSchema) ?? b.allFlowSchemas?.includes(a.flowSchema) ?? null;
}
