// Lists the kinds of work that the topic follows, and reads the series of each.
import { postgresSystems } from "../../../../kubernetes/backups/cloudnative-pg.ts";
import type { FoundBackups } from "../../../../kubernetes/backups/system.ts";
import { veleroSystems } from "../../../../kubernetes/backups/velero.ts";
import type { Listed, Lister } from "../../../../kubernetes/live/list.ts";
import { applications, schedules } from "../../../../kubernetes/spark/application.ts";
import { backupSeries, isLeftOver } from "./of-backups.ts";
import { cronJobs, jobSeries, jobs } from "./of-jobs.ts";
import { sparkSeries } from "./of-spark.ts";
import type { Series } from "./series.ts";

export interface Family {
  readonly name: string;
  readonly resources: readonly string[];
  /** The policy must allow this read in the namespace of a series. */
  readonly verb: string;
  /** It may leave out, or get wrong, what is in a namespace that was not listed whole. */
  read(list: Lister): Promise<readonly Series[]>;
}

/** Lists the runs first, because a schedule records the success of a run that is deleted in between. */
const inTurn =
  (runs: string, sources: string, seriesOf: (sources: Listed["items"], runs: Listed["items"]) => readonly Series[]) =>
  async (list: Lister): Promise<readonly Series[]> => {
    const made = await list(runs);
    return seriesOf((await list(sources)).items, made.items);
  };

const ofBackups = (read: (list: Lister) => Promise<FoundBackups>) => async (list: Lister) =>
  (await read(list)).systems.filter((one) => !isLeftOver(one)).map(backupSeries);

/** Its objects are in Velero's own namespace, whichever namespaces they back up. */
export const velero: Family = {
  name: "velero",
  resources: ["schedules.velero.io", "backups.velero.io"],
  verb: "backups",
  read: ofBackups(veleroSystems),
};

export const namespacedFamilies: readonly Family[] = [
  { name: "jobs", resources: [cronJobs, jobs], verb: "status", read: inTurn(jobs, cronJobs, jobSeries) },
  {
    name: "spark",
    resources: [schedules, applications],
    verb: "spark list",
    read: inTurn(applications, schedules, sparkSeries),
  },
  {
    name: "postgres",
    resources: ["clusters", "scheduledbackups", "backups"].map((one) => `${one}.postgresql.cnpg.io`),
    verb: "backups",
    read: ofBackups(postgresSystems),
  },
];
