// Reads how far the standbys are behind, on the monitoring login.

import { isRefusal } from "../../../core/refusal.ts";
import type { StandbyLag } from "../../../core/sql/database-batches.ts";
import { withCatalog } from "../monitor/catalog.ts";
import { readReplicas } from "../monitor/replication.ts";
import type { Connector } from "../port.ts";

export async function readStandbys(connector: Connector, signal: AbortSignal): Promise<readonly StandbyLag[] | null> {
  const replicas = await withCatalog(connector, signal, readReplicas);
  if (replicas === null || isRefusal(replicas)) return null;
  // A login without pg_monitor sees a standby, and nothing about it.
  return replicas.some(({ isSynchronous }) => isSynchronous === null) ? null : replicas;
}
