// Reads a pod's log from an external log system when the cluster does not have it.

import { trackWait } from "../../../core/async/waiting.ts";
import { narrowToCluster } from "../../../core/config/cluster-scope.ts";
import type { ObjectRef } from "../../../core/kube/kube.ts";
import { omissionNote } from "../../../core/messages/without-rows.ts";
import type { Person } from "../../../core/person.ts";
import type { Ports } from "../../../core/ports/index.ts";
import { isRefusal } from "../../../core/refusal.ts";
import { dayMs } from "../../../core/time/duration.ts";
import type { Period } from "../../../core/time/period.ts";
import { readPodPattern } from "../../../kubernetes/live/with-rollouts.ts";
import { checkLogAccess, chooseLogServer, serverClusters, specRedaction } from "./log-server.ts";
import { toSearchRange } from "./search-logs.ts";

export interface StoredLog {
  /** The pod that wrote last. */
  readonly pod: string;
  /** How many other pods have lines there. */
  readonly others: number;
  /** The newest line comes last. */
  readonly text: string;
  readonly more: boolean;
  /** The display name of the log system. */
  readonly server: string;
  readonly warnings: readonly string[];
}

export interface StoredLogQuery {
  readonly object: ObjectRef;
  readonly period: Period;
  readonly max: number;
  readonly person: Person;
}

const defaultSinceMs = dayMs;

/** Returns null if no log system serves this cluster alone, the person may not read it, or it has no lines. */
export async function readStoredLog(
  { clusters, systems, policy }: Pick<Ports, "clusters" | "systems" | "policy">,
  { object, period, max, person }: StoredLogQuery,
): Promise<StoredLog | null> {
  const { cluster, namespace } = object;
  const server = chooseLogServer(systems, { cluster });
  if (namespace === null || isRefusal(server)) return null;
  const view = narrowToCluster(server.clusterScope, cluster);
  if (serverClusters(view, clusters).some((name) => name !== cluster)) return null;
  if (await isDeniedByPolicy(policy, server.system, { object, person })) return null;
  if ((await checkLogAccess(clusters, view, { person, namespace })) !== null) return null;
  const query = {
    text: "",
    level: null,
    namespace,
    cluster: view.matcher,
    pods: await readPodPattern(clusters, object),
    ...specRedaction(view, clusters),
    ...toSearchRange({ ...period, fromMs: period.fromMs || period.untilMs - defaultSinceMs }),
  };
  const found = await trackWait(server.title, server.logs.lines(query, max));
  if (isRefusal(found)) return null;
  const { found: lines, warnings } = found;
  const [newest] = lines;
  if (newest === undefined) return null;
  const podLines = lines.filter(({ pod }) => pod === newest.pod);
  return {
    warnings,
    pod: newest.pod,
    others: new Set(lines.map(({ pod }) => pod)).size - 1,
    server: server.title,

    text: podLines
      .toReversed()
      .map(({ text }) => text)
      .filter((text, at, all) => text !== omissionNote || all[at - 1] !== omissionNote)
      .join("\n"),
    more: lines.length >= max,
  };
}

/** The policy allowed `logs` for the cluster only. A rule may still deny the log system by name. */
async function isDeniedByPolicy(
  policy: Ports["policy"],
  keptIn: string,
  { object, person }: Pick<StoredLogQuery, "object" | "person">,
): Promise<boolean> {
  const question = await policy.simulate(
    { verb: "logs", target: { kind: "object", object }, args: {}, gains: null },
    person,
  );
  if (isRefusal(question)) return true;
  const decision = await policy.decide({ ...question, places: question.places.map((place) => ({ ...place, keptIn })) });
  return isRefusal(decision) || (decision.kind === "deny" && decision.code !== "no-rule");
}
