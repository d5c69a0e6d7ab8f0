// Binds a cluster's name to the cluster with a uid, together with the audit record of that.

import type { RequestId } from "../../core/ids.ts";
import type { Tx } from "../../core/ports/store.ts";
import type { AuditEvent } from "../../core/records/audit.ts";
import { parseIdentities, withIdentity } from "../../core/records/cluster-identity.ts";
import { plainEvent } from "../audit-events.ts";

export interface ClusterAcceptance {
  readonly cluster: string;
  readonly uid: string;
  readonly by: string;
  readonly request?: RequestId;
}

/** `record` appends the event in the same transaction. */
export async function acceptCluster(
  tx: Tx,
  acceptance: ClusterAcceptance,
  record: (event: AuditEvent) => Promise<unknown>,
): Promise<void> {
  const { cluster, uid, by, request = null } = acceptance;
  const all = parseIdentities(await tx.settings.get("cluster-identities"));
  const details = { cluster, uid, before: all.get(cluster)?.uid || null, by };
  const event = { ...plainEvent("cluster.accepted", { actor: null, details }), request };
  await record(event);
  await tx.settings.set("cluster-identities", withIdentity(all, cluster, { uid, other: "" }));
}
