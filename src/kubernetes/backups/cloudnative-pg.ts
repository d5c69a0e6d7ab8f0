// Reads the backups of each CloudNativePG Cluster, and builds the content of a new Backup.

import { joinGaps } from "../../core/gaps.ts";
import { at, isJsonObject, type JsonObject, listAt, mapAt, textAt } from "../../core/json/json.ts";
import { fullName, labelsOf } from "../../core/kube/kube.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";
import { findCondition } from "../find-condition.ts";
import { isFullyListed, type Lister } from "../live/list.ts";
import type { Live } from "../live/live.ts";
import type { Content } from "../live/one-off-object.ts";
import {
  attemptsFromStatus,
  type BackupSystem,
  type FoundBackups,
  objectKey,
  systemLabel,
  timeAt,
  toAttempt,
} from "./system.ts";

/** The Backups are read, since a Cluster's `lastSuccessfulBackup` stays empty with plugins. */
export async function postgresSystems(list: Lister): Promise<FoundBackups> {
  const listResource = (resource: string) => list(`${resource}.postgresql.cnpg.io`);
  const [clusters, schedules, backups] = await Promise.all([
    listResource("clusters"),
    listResource("scheduledbackups"),
    listResource("backups"),
  ]);
  const byDatabase = (objects: readonly Live[]) => Map.groupBy(objects, (item) => objectKey(item, databaseName(item)));
  const [taken, planned] = [byDatabase(backups.items), byDatabase(schedules.items)];
  const databases = [...byDatabase([...clusters.items, ...schedules.items])];
  const systems = databases.flatMap(([key, [first, ...others]]): BackupSystem | [] => {
    if (first === undefined) return [];
    const plans = planned.get(key) ?? [];
    const active = plans.find(({ object }) => at(object, "spec", "suspend") !== true);
    const attempts = (taken.get(key) ?? []).map((item) => toAttempt(item, timeAt(item.object, "status", "stoppedAt")));
    return {
      name: systemLabel(first) || databaseName(first),
      sources: [first, ...others],
      start: (active ?? plans[0])?.ref ?? (specFromCluster(first) === null ? null : first.ref),
      attempts: [...attempts, ...attemptsFromStatus(first, "lastSuccessfulBackup")],
      isWhole: isFullyListed(first, clusters, schedules, backups),
      isPaused: plans.length > 0 && active === undefined,
      ...(failsToArchive(first) ? { trouble: "WAL archiving is failing." } : {}),
    };
  });
  return { systems, ...joinGaps([clusters, schedules, backups]) };
}

const databaseName = ({ ref, object }: Live): string => textAt(object, "spec", "cluster", "name") || ref.name;

function failsToArchive({ object }: Live): boolean {
  const archiving = findCondition(object, "ContinuousArchiving");
  return textAt(archiving, "status") === "False";
}

/** Builds a Backup. It gets the labels of its source, so that policy rules on those labels apply to it. */
export function postgresBackup(source: Live): Content | Refusal {
  const { ref, object } = source;
  const spec = ref.kind.kind === "Cluster" ? specFromCluster(source) : specFromSchedule(source);
  if (spec !== null)
    return { metadata: { labels: { ...labelsOf(object), "cnpg.io/cluster": databaseName(source) } }, spec };
  return refuse(
    "bad-argument",
    `${fullName(ref)} has no backup method: no backup plugin, object store or volume snapshots.`,
    `Configure one, or name a ScheduledBackup. To list those: \`/ops get scheduledbackups -n ${ref.namespace} --cluster ${ref.cluster}\``,
  );
}

/** The fields that the operator copies (api/v1/scheduledbackup_funcs.go). */
const copiedFields = ["cluster", "target", "method", "online", "onlineConfiguration", "pluginConfiguration"];

function specFromSchedule({ object }: Live): JsonObject {
  return Object.fromEntries(Object.entries(mapAt(object, "spec")).filter(([key]) => copiedFields.includes(key)));
}

function specFromCluster({ ref, object }: Live): JsonObject | null {
  const cluster = { name: ref.name };
  const plugin = listAt(object, "spec", "plugins").find(
    (item) => at(item, "isWALArchiver") === true && at(item, "enabled") !== false,
  );
  if (plugin !== undefined) return { cluster, method: "plugin", pluginConfiguration: { name: textAt(plugin, "name") } };
  const method = ["barmanObjectStore", "volumeSnapshot"].find((key) => isJsonObject(at(object, "spec", "backup", key)));
  return method === undefined ? null : { cluster, method };
}
