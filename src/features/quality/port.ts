// Reads a dataset's validations from their Jobs with one person's rights, and stores them for later.

import { listAt, textAt } from "../../core/json/json.ts";
import type { Person } from "../../core/person.ts";
import type { Cluster } from "../../core/ports/clusters.ts";
import { maxValidations, type Validation } from "../../core/records/quality.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import type { Deps } from "../../dispatch/deps.ts";
import { jobStatus } from "../../kubernetes/job-status.ts";
import { type Listed, listerOf } from "../../kubernetes/live/list.ts";
import { clusterOf } from "../../kubernetes/live/live.ts";
import { historyOf, mergeValidations, storeValidations } from "./history.ts";
import { formatOf, shortName } from "./model/dataset.ts";
import type { Dataset, Datasets, Validations } from "./model/port.ts";
import { createdAt, readJob } from "./model/read-job.ts";
import { checkMayReadLogs, type LogRules, logRulesOf } from "./rights.ts";

export type Reader = Pick<Deps, "verbs" | "clusters" | "policy" | "clock" | "store" | "log">;

/** For one dataset and one answer. */
const maxLogs = 10;

export function datasetsPort(deps: Reader, person: Person, rules: LogRules = logRulesOf(deps, person)): Datasets {
  const clusterNamed = (name: string) => clusterOf(deps.clusters.as({ kind: "person", person, role: null }), name);
  return {
    async checkReadable(dataset, job) {
      const cluster = clusterNamed(dataset.cluster);
      return isRefusal(cluster) ? cluster : checkMayReadLogs(cluster, { person, rules, dataset }, [{ job, pod: job }]);
    },
    async validations(dataset) {
      const cluster = clusterNamed(dataset.ref.cluster);
      return isRefusal(cluster) ? cluster : validationsOf(deps, dataset, { cluster, person, rules });
    },
  };
}

interface Reading {
  readonly cluster: Cluster;
  readonly person: Person;
  readonly rules: LogRules;
}

async function validationsOf(deps: Reader, dataset: Dataset, reading: Reading): Promise<Validations | Refusal> {
  const { cluster, rules } = reading;
  const format = formatOf(dataset);
  if (isRefusal(format)) return format;
  const jobs = await jobsOf(cluster, dataset);
  if (isRefusal(jobs)) return jobs;
  // After the Jobs: one that is read and deleted in between is in one of the two.
  const stored = await historyOf(deps, dataset.ref);
  const logs = [...stored, ...jobs.map(({ ref }) => ({ job: ref.name, pod: null }))];
  const refusal = await checkMayReadLogs(cluster, { ...reading, dataset: dataset.ref }, logs);
  if (refusal !== null) return refusal;
  const over = jobs.filter(({ object }) => jobStatus(object).kind !== "running");
  // A failed Job may stay for months, long after its result has left the history.
  const oldest = stored[maxValidations - 1]?.at ?? 0;
  const unread = over
    .slice(0, maxLogs)
    .filter(({ object }) => createdAt(object) >= oldest)
    .filter(({ ref }) => !stored.some(({ jobUid }) => jobUid === ref.uid));
  const fresh: Validation[] = [];
  let missed: Refusal | null = null;
  for (const job of unread) {
    const read = await readJob({ cluster, format, checkAllowed: rules }, job);
    if (!isRefusal(read)) fresh.push(read);
    // An older one only leaves a gap in the trend.
    else if (![...fresh, ...stored].some(({ at }) => at > createdAt(job.object))) missed ??= read;
  }
  await storeValidations(deps, dataset.ref, fresh);
  const ended = mergeValidations(stored, fresh);
  const running = jobs.find((job) => !over.includes(job) && createdAt(job.object) >= (ended[0]?.at ?? 0));
  return missed ?? { ended, running: running?.ref.name ?? null };
}

/** Newest first. Jobs do not inherit their CronJob's labels, so all of the namespace are listed. */
async function jobsOf(cluster: Cluster, { ref }: Dataset): Promise<Listed["items"] | Refusal> {
  const list = await listerOf(cluster, ref.namespace);
  if (isRefusal(list)) return list;
  const { items, gaps } = await list("jobs.batch");
  if (gaps.length > 0)
    return refuse(
      "cluster-unreachable",
      `The Jobs of ${shortName(ref)} could not be listed. ${gaps[0]}`,
      `To see them: \`/ops get jobs -n ${ref.namespace}\``,
    );
  return items
    .filter(({ object }) => listAt(object, "metadata", "ownerReferences").some((one) => textAt(one, "uid") === ref.uid))
    .toSorted((a, b) => createdAt(b.object) - createdAt(a.object));
}
