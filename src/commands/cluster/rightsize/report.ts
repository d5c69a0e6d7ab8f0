// Gathers what `rightsize` needs, with the person's rights and under the policy, and builds its answer.

import { trackWait } from "../../../core/async/waiting.ts";
import { formatServer, narrowToCluster } from "../../../core/config/cluster-scope.ts";
import { typedName } from "../../../core/kube/kube.ts";
import type { Message } from "../../../core/messages/message.ts";
import { withPeriod } from "../../../core/messages/partial-period.ts";
import type { UseByNamespace, UsePeriod } from "../../../core/ports/container-use.ts";
import type { Ports } from "../../../core/ports/index.ts";
import type { GaugeServer, SystemInstance } from "../../../core/ports/systems.ts";
import { isRefusal, type Refusal, refuse, refuseForbidden } from "../../../core/refusal.ts";
import { dayMs, formatDurationArg } from "../../../core/time/duration.ts";
import { type PeriodArgs, readPeriod } from "../../../core/time/period.ts";
import type { CommandContext } from "../../../core/verbs/context.ts";
import { type Target, targetCluster } from "../../../core/verbs/params.ts";
import { formatPeriodFlags } from "../../../core/verbs/period-flags.ts";
import { clusterFor, scopeIn } from "../../../kubernetes/live/cluster-scope.ts";
import { mapWithYield } from "../../../kubernetes/live/in-clusters.ts";
import { chooseServer } from "../logs/server-for.ts";
import { type Finding, judgeWorkload } from "./findings.ts";
import { indexHistory } from "./history.ts";
import { readPlots } from "./plot.ts";
import { rankFindings } from "./rank.ts";
import { pageStart, renderReport } from "./render.ts";
import { listWorkloads, type SizedWorkload } from "./workloads.ts";

type NeededPorts = Pick<Ports, "clusters" | "systems" | "checks">;

interface Args extends PeriodArgs {
  readonly target: Target;
  readonly page: number | undefined;
  readonly system: string | undefined;
}

/** The longest quarter has 92 days. */
const lengths = { defaultMs: 14 * dayMs, minMs: dayMs, maxMs: 92 * dayMs };

export async function report(ports: NeededPorts, args: Args, context: CommandContext): Promise<Message | Refusal> {
  const { target, page = 1 } = args;
  const asked = readPeriod(args, { now: context.requestedAt, zone: context.person.zone }, lengths);
  if (isRefusal(asked)) return asked;
  const sinceMs = asked.zone === null ? asked.untilMs - asked.fromMs : null;
  const cluster = clusterFor(ports.clusters, targetCluster(target) ?? undefined);
  if (isRefusal(cluster)) return cluster;
  const { name } = cluster.info;
  const server = chooseReadableServer(ports, name, args.system);
  if (isRefusal(server)) return server;
  const only = target.kind === "object" ? target.object : null;
  const namespace = target.kind === "namespace" ? target.namespace : (only?.namespace ?? null);
  const place = namespace === null ? name : `${namespace}${only === null ? "" : `/${only.name}`} on ${name}`;
  const here = { ports, cluster, namespace, scope: scopeIn(cluster, namespace) };
  const { workloads, gaps } = await trackWait(`the cluster ${name}`, listWorkloads(here, only));
  if (workloads.length === 0) return refuseEmpty(place, gaps);
  const period = { cluster: name, fromMs: asked.fromMs, untilMs: asked.untilMs };
  const namespaces = [...new Set(workloads.map((workload) => workload.namespace))];
  const narrowed = only && { namePrefixes: workloads.flatMap(({ runners }) => runners.map(({ ref }) => ref.name)) };
  const use = await trackWait(server.title, server.gauge.containerUse({ ...period, namespaces, ...narrowed }));
  if (isRefusal(use)) return use;
  const failures = [...use].flatMap(([where, found]) => (isRefusal(found) ? [{ where, refusal: found }] : []));
  if (failures[0] !== undefined && failures.length === namespaces.length) return failures[0].refusal;
  const findings = rankFindings(await judgeAll(workloads, use, period));
  const first = findings[pageStart({ findings, page })];
  const plotted = first && readPlots(server.gauge, first, { ...period, zone: context.person.zone });
  const scope = only === null ? `${name}:${namespace === null ? "" : `${namespace}/`}` : typedName(only);
  const when = sinceMs === null ? formatPeriodFlags(args).join(" ") : `--since ${formatDurationArg(sinceMs)}`;
  const flags = `${when}${args.system === undefined ? "" : ` --system ${server.key}`}`;
  const unread = failures.map(({ where, refusal }) => `${where}: ${refusal.message} ${refusal.hint}`.trim());
  const answer = renderReport(
    {
      findings,
      place,
      sinceMs,
      page,
      gaps: [...unread, ...gaps],
      isCluster: namespace === null,
      server: formatServer(server.title, narrowToCluster(server.clusterScope, name)),
      command: `rightsize ${scope} ${flags}`,
    },
    plotted === undefined ? [] : await trackWait(server.title, plotted),
  );
  return withPeriod(answer, asked);
}

const system = "prometheus";

/** `gauges` has only the servers that a rule lets the person read. */
function chooseReadableServer(
  { systems }: NeededPorts,
  cluster: string,
  named: string | undefined,
): GaugeServer | Refusal {
  const covers = ({ clusters }: SystemInstance): boolean => clusters.length === 0 || clusters.includes(cluster);
  if (systems.instances(system).some(covers) && !systems.gauges().some(covers))
    return refuse(
      "no-rule",
      `rightsize reads Prometheus, and the policy does not let you do that for ${cluster}.`,
      `Ask the bot's admin for a rule with “system: ${system}” that allows it.`,
    );
  const server = chooseServer(systems.gauges(), { cluster, named }, { title: "Prometheus", known: system });
  if (isRefusal(server) || covers(server)) return server;
  return refuse("no-such-system", `${server.title} has no data of ${cluster}.`, "Leave out --system.");
}

function refuseEmpty(place: string, [gap]: readonly string[]): Refusal {
  return gap === undefined
    ? refuse("no-such-target", `${place} has no pod template to size.`, "What runs now: `/ops status`")
    : refuseForbidden(`No workload of ${place} could be read: ${gap}`, "Your access: `/ops whoami`");
}

async function judgeAll(
  workloads: readonly SizedWorkload[],
  use: UseByNamespace,
  period: UsePeriod,
): Promise<readonly Finding[]> {
  const histories = new Map(
    [...use].map(([where, found]) => [where, isRefusal(found) ? null : indexHistory(found, period)]),
  );
  const judged = await mapWithYield(workloads, (workload) => {
    const historyFor = histories.get(workload.namespace);
    return historyFor ? judgeWorkload(workload, (container) => historyFor(workload, container)) : [];
  });
  return judged.flat();
}
