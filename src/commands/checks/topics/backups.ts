// Routine check that finds backups that miss their RPO, by the same rules as `backups`.

import { fullName, typedName } from "../../../core/kube/kube.ts";
import type { Check, Verdict } from "../../../core/verbs/check.ts";
import { inClusters } from "../../../kubernetes/live/in-clusters.ts";
import { readClusterBackups } from "../../backups/backups.ts";
import { ageLine } from "../../backups/render.ts";
import { type BackupStatus, backupStatus } from "../../backups/status.ts";
import { describeFix } from "../findings/fixes.ts";

export const backups: Check = {
  name: "backups",
  set: "daily",
  run: inClusters(async ({ ports, cluster, scope, now }) => {
    const denied = ports.checks.denies("backups", [scope]);
    if (denied !== null) return [{ unchecked: denied }];
    return (await readClusterBackups(ports.clusters, cluster.info.name, scope)).flatMap(({ systems, gaps }) => [
      ...gaps.map((unchecked) => ({ unchecked })),
      ...systems.map((system) => backupVerdict(backupStatus(system, now), now)),
    ]);
  }),
};

function backupVerdict(status: BackupStatus, now: number): Verdict {
  const { system, state } = status;
  const { ref } = system.sources[0];
  const title = `Backup of ${ref.namespace}/${system.name}`;
  // A plain Job has a different name on each run, so its name can't be the key.
  const key = system.start === null ? title : fullName(ref);
  if (state === "within RPO") return { key, problem: null };
  if (state === "unknown")
    return { unchecked: `${title}: ${system.isWhole ? ageLine(status, now) : "Only a part could be read."}` };
  const message = `${title} is ${state}. ${ageLine(status, now).slice(0, -1)}`;
  const isFailing = state !== "paused";
  const fix =
    system.start !== null && isFailing
      ? { label: "Back up now", command: `backup ${typedName(system.start)}` }
      : describeFix(ref);
  return { key, problem: { message, isFailing, fix, ...(system.isWhole && { how: state }) } };
}
