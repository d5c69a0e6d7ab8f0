// Examines the databases that a diagnosed target uses, under a short deadline and as far as the policy lets the person.

import { withTimeout } from "../../core/async/timeout.ts";
import { type NamespacedName, parseDatabaseUrl } from "../../core/config/databases.ts";
import { type ConnectStep, type Database, listDatabases } from "../../core/ports/databases.ts";
import type { Ports } from "../../core/ports/index.ts";
import { detailOf, isRefusal } from "../../core/refusal.ts";
import type { Target } from "../../core/verbs/params.ts";
import type { DatabaseTrouble } from "../../diagnosis/facts.ts";

export interface CollectedDatabases {
  readonly databases: readonly DatabaseTrouble[];
  readonly unread: readonly string[];
}

export const noDatabases: CollectedDatabases = { databases: [], unread: [] };

/** As for signals: the cluster is read meanwhile, and the whole answer is ready within three seconds. */
const withinMs = 2_500;

/** At the other steps, only the bot's own login or settings are at fault. */
const sharedSteps: readonly ConnectStep[] = ["name", "connection", "starting", "too-many-clients", "pooler", "answer"];

export async function gatherDatabases(
  ports: Pick<Ports, "systems" | "checks" | "clock">,
  target: Target,
  cluster: string,
): Promise<CollectedDatabases> {
  const isMeant = (workload: NamespacedName): boolean => workload.cluster === cluster && isInTarget(workload, target);
  const used = listDatabases(ports.systems).filter(({ entry }) => entry.workloads.some(isMeant));
  if (used.length === 0) return noDatabases;
  const { mayRead } = await import("./db/choose.ts");
  const all = await Promise.all(
    used
      .filter((database) => mayRead(ports, "db", database))
      .map((database) => examineInTime(ports, database, database.entry.workloads.filter(isMeant))),
  );
  return { databases: all.flatMap(({ databases }) => databases), unread: all.flatMap(({ unread }) => unread) };
}

/** A Service usually has its workload's name, and a pod's name begins with it. */
function isInTarget({ namespace, name }: NamespacedName, target: Target): boolean {
  if (target.kind !== "object") return target.kind !== "namespace" || target.namespace === namespace;
  const { object } = target;
  const isPart = ["Pod", "Job"].includes(object.kind.kind) && object.name.startsWith(`${name}-`);
  return object.namespace === namespace && (object.name === name || isPart);
}

async function examineInTime(
  { clock }: Pick<Ports, "clock">,
  database: Database,
  workloads: readonly NamespacedName[],
): Promise<CollectedDatabases> {
  const { name, url } = database.entry;
  const { examine } = await import("./db/state.ts");
  const deadline = new AbortController();
  const examined = await withTimeout(clock, withinMs, examine(database, deadline.signal), () => null);
  deadline.abort();
  const common = { name, workloads, host: parseDatabaseUrl(url)?.host ?? "", waiting: [], since: null };
  const unreachable = (message: string): DatabaseTrouble => ({ ...common, kind: "unreachable", message });
  if (examined === null)
    return {
      databases: [unreachable("it does not answer the bot in time")],
      unread: [`Database ${name} did not answer the bot in time.`],
    };
  const { state, problems } = examined;
  if (state === null) return { databases: [], unread: [`Database ${name} answers, and has no monitoring login.`] };
  if (isRefusal(state)) {
    const failure = unreachable(`it ${detailOf(state, "statement")?.predicate ?? "does not answer"}`);
    return { databases: sharedSteps.includes(state.step) ? [failure] : [], unread: [state.message] };
  }
  const databases = problems.slice(0, 1).map(({ kind, level, title, forMs, clients = [] }): DatabaseTrouble => {
    const isWaiting = level === "outage" && ["blocked", "commits-wait", "pile-up"].includes(kind);
    const warning = kind === "connections" ? "nearly-full" : "warning";
    return {
      ...common,
      kind: isWaiting ? "stalls" : level === "outage" ? "refuses" : warning,
      message: title,
      waiting: isWaiting ? clients.flatMap(({ address }) => address ?? []) : [],
      since: forMs === undefined ? null : clock.now() - forMs,
    };
  });
  return { databases, unread: state.unseen.length === 0 ? [] : [`Not all of database ${name} was seen.`] };
}
