// Runs `rightsize` on the sample cluster and a given Prometheus, without Slack and at a fixed time.
import type { JsonObject } from "../../../demo/cluster/json.ts";
import { report } from "../../../src/commands/cluster/rightsize/report.ts";
import { narrowToCluster } from "../../../src/core/config/cluster-scope.ts";
import { buildClusterScope, type ClusterSettings } from "../../../src/core/config/covered-clusters.ts";
import type { Message } from "../../../src/core/messages/message.ts";
import type { Checks } from "../../../src/core/ports/checks.ts";
import { type GaugeServer, noSystems } from "../../../src/core/ports/systems.ts";
import type { Refusal } from "../../../src/core/refusal.ts";
import type { Target } from "../../../src/core/verbs/params.ts";
import { JsonApi } from "../../../src/integrations/https/json.ts";
import { inView } from "../../../src/integrations/prometheus/in-view.ts";
import type { Prometheus } from "../../../src/integrations/prometheus/port.ts";
import { system } from "../../../src/integrations/prometheus/system.ts";
import { portsByCluster } from "../../../src/integrations/system/by-cluster.ts";
import { openVerbHarness, type VerbHarness } from "../harness.ts";
import { commandContext } from "../make.ts";

/** The end of every history, in seconds. */
export const now = commandContext.requestedAt / 1_000;

export const openPrometheus = (base: string): Prometheus =>
  system.open(new JsonApi({ system: "Prometheus", base, headers: {}, privateAddresses: true }), { queries: {} });

export interface Question {
  readonly target: Target;
  readonly since?: number;
  readonly page?: number;
  /** By default the server has only production's data. */
  readonly settings?: ClusterSettings;
}

export interface Asker extends Pick<VerbHarness, "sample" | "plan" | "close" | "ports"> {
  ask(prometheus: Prometheus, question: Question): Promise<Message | Refusal>;
}

export async function openAsker(manifests: readonly JsonObject[]): Promise<Asker> {
  const harness = await openVerbHarness({ checks: { denies: () => null } as unknown as Checks }, manifests);
  return {
    ...harness,
    ask(port, { target, since, page, settings = { clusters: ["production"] } }) {
      const clusterScope = buildClusterScope(settings, ["production", "staging"]);
      const { gauge } = portsByCluster(system, (cluster) => inView(port, narrowToCluster(clusterScope, cluster)));
      const names = { name: "prometheus", key: "prometheus", system: "prometheus", title: "Prometheus" };
      const server = { ...names, clusters: clusterScope.clusters, clusterScope, port, gauge } as GaugeServer;
      const ports = { ...harness.ports, systems: { ...noSystems, gauges: () => [server] } };
      return report(ports, { target, since, page, system: undefined }, commandContext);
    },
  };
}
