// Says when a database was last backed up, if the requester may read that.

import { withTimeout } from "../../../core/async/timeout.ts";
import type { DatabaseEntry } from "../../../core/config/databases.ts";
import type { Ports } from "../../../core/ports/index.ts";
import { formatMinutesToDays } from "../../../core/time/format-age.ts";
import { readClusterBackups } from "../../backups/backups.ts";
import { backupStatus } from "../../backups/status.ts";

/** The database may be up while its cluster is not. */
const readWithinMs = 2_000;

const unknown = "Last backup: not known to the bot.";

export async function describeLastBackup(
  { checks, clusters, clock }: Pick<Ports, "checks" | "clusters" | "clock">,
  { backups }: Pick<DatabaseEntry, "backups">,
  now: number,
): Promise<string> {
  if (backups === undefined) return unknown;
  const { cluster, namespace, name } = backups;
  const place = { kind: "namespace", cluster, namespace } as const;
  if (checks.denies("backups", [place]) !== null) return "Last backup: not shown, as the requester may not read it.";
  const found = await withTimeout(clock, readWithinMs, readClusterBackups(clusters, cluster, place), () => []);
  const system = found
    .flatMap(({ systems }) => systems)
    .find((one) => one.name === name || one.sources.some(({ ref }) => ref.name === name));
  if (system === undefined) return `Last backup: ${name} was not found, or could not be read.`;
  const { good, state, isAhead } = backupStatus(system, now);
  if (good === undefined) return system.isWhole ? `Last backup: ${name} has no good one.` : unknown;
  if (isAhead) return unknown;
  const trouble = state === "within RPO" || state === "unknown" ? "" : ` Its backups are ${state}.`;
  return `Last backup: ${formatMinutesToDays(Math.max(0, now - good.at))} before this request.${trouble}`;
}
