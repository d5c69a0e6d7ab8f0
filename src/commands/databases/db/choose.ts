// Finds the databases that a read is about: by name, by a workload that uses them, or all that the person may see.

import { type DatabaseEntry, databaseSystem, type NamespacedName } from "../../../core/config/databases.ts";
import { type Database, findDatabase, listDatabases } from "../../../core/ports/databases.ts";
import type { Ports } from "../../../core/ports/index.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import type { SystemPlace } from "../../../core/verbs/context.ts";

type ChoicePorts = Pick<Ports, "systems" | "checks">;
type ReadVerb = "db" | "db slow";

const toPlace = ({ entry }: Database): SystemPlace => ({
  kind: "system",
  system: databaseSystem,
  cluster: null,
  database: entry,
});

/** Decides as if the person had typed its name. */
export const mayRead = ({ checks }: Pick<Ports, "checks">, verb: ReadVerb, database: Database): boolean =>
  checks.denies(verb, [toPlace(database)], { database: database.entry.name }) === null;

/** If the person may see none of them, the policy is asked about all, and gives its reason. */
export function listPlaces(ports: ChoicePorts, verb: ReadVerb, name?: string): readonly SystemPlace[] | Refusal {
  const named = findNamed(ports, name);
  if (isRefusal(named)) return named;
  const readable = named.filter((database) => mayRead(ports, verb, database));
  return (readable.length === 0 ? named : readable).map(toPlace);
}

export interface Chosen {
  readonly databases: readonly Database[];
  /** How many more the policy keeps from the person. */
  readonly denied: number;
}

export function chooseDatabases(ports: ChoicePorts, verb: ReadVerb, name?: string): Chosen | Refusal {
  const named = findNamed(ports, name);
  if (isRefusal(named)) return named;
  const databases = named.filter((database) => mayRead(ports, verb, database));
  return { databases, denied: named.length - databases.length };
}

/** A database's own name comes before that of a workload. */
function findNamed({ systems }: ChoicePorts, name: string | undefined): readonly Database[] | Refusal {
  const all = listDatabases(systems);
  if (name === undefined && all.length > 0) return all;
  const exact = findDatabase(systems, name ?? "");
  if (!isRefusal(exact)) return [exact];
  const used = all.filter(({ entry }) => isUsedBy(entry, name ?? ""));
  return used.length > 0 ? used : exact;
}

/** The text is `[CLUSTER:][NAMESPACE/[KIND/]]NAME`. */
function isUsedBy({ workloads }: DatabaseEntry, text: string): boolean {
  const [, cluster, namespace, name] =
    /^(?:([^:/]+):)?(?:([^:/]+)\/)?(?:[^:/]+\/)?([^:/]+)$/.exec(text.toLowerCase()) ?? [];
  const isMeant = (workload: NamespacedName): boolean =>
    workload.name === name &&
    (cluster ?? workload.cluster) === workload.cluster &&
    (namespace ?? workload.namespace) === workload.namespace;
  return workloads.some(isMeant);
}
