// Lists the kinds of work that the topic follows, and reads the series of each.
import { postgresSystems } from "../../../../kubernetes/backups/cloudnative-pg.ts";
import type { FoundBackups } from "../../../../kubernetes/backups/system.ts";
import { veleroSystems } from "../../../../kubernetes/backups/velero.ts";
import type { Listed, Lister } from "../../../../kubernetes/live/list.ts";
import { applications, schedules } from "../../../../kubernetes/spark/application.ts";
import { backupSeries, isOrphanedBackup } from "./backup-series.ts";
import { cronJobs, jobSeries, jobs } from "./job-series.ts";
import type { Series } from "./series.ts";
import { sparkSeries } from "./spark-series.ts";

export interface Family {
  readonly name: string;
  readonly resources: readonly string[];
  /** The policy must allow this read in the namespace of a series. */
  readonly verb: string;
  /** The result may be incomplete or wrong for a namespace that was not listed completely. */
  read(list: Lister): Promise<readonly Series[]>;
}

/** Lists the runs first, because a schedule records the success of a run that is deleted in between. */
const listInOrder =
  (
    runs: string,
    sources: string,
    buildSeries: (sources: Listed["items"], runs: Listed["items"]) => readonly Series[],
  ) =>
  async (list: Lister): Promise<readonly Series[]> => {
    const listedRuns = await list(runs);
    return buildSeries((await list(sources)).items, listedRuns.items);
  };

const backupFamily = (read: (list: Lister) => Promise<FoundBackups>) => async (list: Lister) =>
  (await read(list)).systems.filter((system) => !isOrphanedBackup(system)).map(backupSeries);

/** Its objects are in Velero's own namespace, whichever namespaces they back up. */
export const veleroFamily: Family = {
  name: "velero",
  resources: ["schedules.velero.io", "backups.velero.io"],
  verb: "backups",
  read: backupFamily(veleroSystems),
};

export const namespacedFamilies: readonly Family[] = [
  { name: "jobs", resources: [cronJobs, jobs], verb: "status", read: listInOrder(jobs, cronJobs, jobSeries) },
  {
    name: "spark",
    resources: [schedules, applications],
    verb: "spark list",
    read: listInOrder(applications, schedules, sparkSeries),
  },
  {
    name: "postgres",
    resources: ["clusters", "scheduledbackups", "backups"].map((resource) => `${resource}.postgresql.cnpg.io`),
    verb: "backups",
    read: backupFamily(postgresSystems),
  },
];
