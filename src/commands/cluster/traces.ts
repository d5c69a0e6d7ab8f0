// `traces`: shows a service's failed traces, then its slowest, from the configured trace system.

import { trackWait } from "../../core/async/waiting.ts";
import { formatServer, mixedWarning, narrowToCluster } from "../../core/config/cluster-scope.ts";
import { retypePart, withFullStop } from "../../core/hint.ts";
import { withGapsFirst, withPeriod } from "../../core/messages/partial-period.ts";
import type { Systems, TraceServer } from "../../core/ports/systems.ts";
import { isRefusal, type Refusal, refuse, withWrongValue } from "../../core/refusal.ts";
import { nearest } from "../../core/text/nearest.ts";
import { dayMs, hourMs } from "../../core/time/duration.ts";
import { readPeriod } from "../../core/time/period.ts";
import { defineRead } from "../../core/verbs/action.ts";
import type { SystemPlace } from "../../core/verbs/context.ts";
import { flag, word } from "../../core/verbs/params.ts";
import { periodFlags } from "../../core/verbs/period-flags.ts";
import { checkLogAccess, serverClusters } from "./logs/log-server.ts";
import { emptyStartGap, retentionProbeRange } from "./logs/period-start.ts";
import { chooseServer } from "./logs/server-for.ts";
import { tracesMessage } from "./logs/trace-answer.ts";

const defaultSinceMs = hourMs;
/** Few systems keep traces for longer. */
const maxSinceMs = 30 * dayMs;
/** Applies to failed and to slow traces separately, so that many failures don't hide what is slow. */
const maxRows = 5;

export const traces = defineRead({
  name: "traces",
  usableBy: ["runbooks", "schedules"],
  shows: ["logs"],
  summary: "Show a service's failed traces, then its slowest ones",
  examples: ["traces checkout", 'traces checkout --since 6h --operation "POST /orders"', "traces checkout -n shop"],
  params: {
    service: word({ usage: "SERVICE", summary: "the service, as the trace system names it" }),
    ...periodFlags({ note: "1h by default", example: "traces checkout --since 1h", checkDuration }),
    operation: flag({ usage: "NAME", summary: "only this operation of the service" }),
    // The channel's default namespace would hide traces that name no namespace.
    namespace: { ...flag({ usage: "NAMESPACE", summary: "only what ran in this namespace" }), isTypedOnly: true },
    cluster: flag({ usage: "CLUSTER", summary: "ask the trace system of this cluster" }),
    system: flag({ usage: "NAME", summary: "ask this trace system, where there are several" }),
    instance: flag({ usage: "NAME", summary: "ask the server of this name, where there are several" }),
  },
  needs: ["clusters", "systems"],
  looksAt: async ({ clusters, systems }, { namespace, ...flags }) => {
    const server = chooseTraceServer(systems, flags);
    if (isRefusal(server)) return server;
    if (namespace !== undefined)
      return serverClusters(narrowToCluster(server.clusterScope, flags.cluster ?? null), clusters).map(
        (cluster): SystemPlace => {
          return { kind: "system", system: server.system, cluster, of: { kind: "namespace", cluster, namespace } };
        },
      );
    const coveredClusters = server.clusters.length === 0 ? [null] : server.clusters;
    return coveredClusters.map((cluster): SystemPlace => ({ kind: "system", system: server.system, cluster }));
  },
  observe: async ({ clusters, systems }, args, { person, requestedAt }) => {
    const server = chooseTraceServer(systems, args);
    if (isRefusal(server)) return server;
    const { operation = null, namespace = null } = args;
    // The longest month has a day more than the longest duration.
    const lengths = { defaultMs: defaultSinceMs, maxMs: maxSinceMs + dayMs };
    const period = readPeriod(args, { now: requestedAt, zone: person.zone }, lengths);
    if (isRefusal(period)) return period;
    const range = { fromMs: period.fromMs, untilMs: period.untilMs };
    const service = namespace === null ? await findService(server, args.service, range) : args.service;
    if (isRefusal(service)) return service;
    const view = narrowToCluster(server.clusterScope, args.cluster ?? null);
    const refused = namespace === null ? null : await checkLogAccess(clusters, view, { person, namespace });
    if (refused !== null) return refused;
    const query = {
      service,
      operation,
      namespace,
      cluster: view.matcher,
      ...range,
    };
    const found = await trackWait(server.title, server.traces.find(query, maxRows));
    if (isRefusal(found)) return found;
    const start = retentionProbeRange(range, requestedAt);
    const earlyTraces = start && (await trackWait(server.title, server.traces.find({ ...query, ...start }, 1)));
    const isEmpty =
      start && earlyTraces && !isRefusal(earlyTraces) && earlyTraces.failed.length + earlyTraces.slow.length === 0;
    const retentionGaps = isEmpty ? [emptyStartGap(`${server.title} has no such trace`, start, period)] : [];
    const warnings = [mixedWarning(server.title, view) ?? []].flat();
    return {
      ...found,
      warnings,
      gaps: [...found.warnings, ...retentionGaps],
      query,
      period,
      server: formatServer(server.title, view),
    };
  },
  answer: (found) =>
    withGapsFirst(
      withPeriod(tracesMessage({ ...found, hasDates: found.period.zone !== null }), found.period),
      found.gaps,
    ),
});

/** Call it only for a person who may see all traces, because the refusal reveals service names. */
async function findService(
  { traces: store, title }: TraceServer,
  input: string,
  range: { readonly fromMs: number; readonly untilMs: number },
): Promise<string | Refusal> {
  const services = await trackWait(title, store.services(range));
  if (isRefusal(services)) return services;
  const match =
    services.find((name) => name === input) ?? services.find((name) => name.toLowerCase() === input.toLowerCase());
  if (match !== undefined) return match;
  const similar = nearest(input, services);
  const commands = similar.map((name) => `traces ${/\s/.test(name) ? `"${name}"` : name}`);
  const hint = similar.length > 0 ? withFullStop(retypePart(...commands)) : describeKnown(services);
  return withWrongValue(input, refuse("no-such-target", `${title} knows no service “${input}”.`, hint));
}

function describeKnown(services: readonly string[]): string {
  if (services.length === 0) return "It has no traces of any service in that time. Look further back with --since.";

  const examples = services.slice(0, 5).join(", ");
  return `It knows for example: ${examples}. For a service that has been down, look further back with --since.`;
}

function checkDuration(ms: number, text: string): Refusal | null {
  if (ms > 0 && ms <= maxSinceMs) return null;
  return refuse("bad-argument", `“${text}” can't be shown.`, "Give a time up to 30d.");
}

interface ServerQuery {
  readonly cluster?: string | null | undefined;
  /** Selects a server by its name alone. */
  readonly instance?: string | undefined;
  /** Selects a type of system, or a server by its name. */
  readonly system?: string | undefined;
}

/** Chooses which configured trace server a command should ask. */
function chooseTraceServer(
  systems: Pick<Systems, "traces">,
  { cluster = null, instance, system }: ServerQuery,
): TraceServer | Refusal {
  const all = systems.traces();
  const sameType = all.filter((server) => server.system === system);
  const systemType = { title: "trace system", known: "jaeger, zipkin or tempo" };
  return sameType.length > 0
    ? chooseServer(sameType, { cluster, named: instance }, systemType)
    : chooseServer(all, { cluster, named: system ?? instance }, systemType);
}
