// Builds the named queries (errors, latency, cpu...) that people run on a workload or namespace without PromQL.

import { isRefusal, type Refusal, refuse, refuseValue, withWrongValue } from "../../core/refusal.ts";
import { nearest } from "../../core/text/nearest.ts";
import type { Unit } from "../../core/text/value-text.ts";
import { orCommands } from "../../core/verbs/command-text.ts";
import { fillTemplate, needsWorkload } from "./own-queries.ts";
import { type Place, placeText, selector } from "./place.ts";
import type { Prometheus, Range } from "./port.ts";
import { type RequestQueries, requestQueries, requestSelectors } from "./requests.ts";
import { throttledQuery } from "./throttling.ts";
import { unitOfQuery } from "./unit.ts";

export interface NamedQuery {
  readonly query: string;
  /** For example "failed requests". */
  readonly description: string;
  readonly unit: Unit;
  /** The query for the limits of these values, by the same labels. */
  readonly limit: string | null;
  /** A sentence about what the query needs to have a result. */
  readonly needs: string;
}

type QueryDescription = Pick<NamedQuery, "description" | "unit">;

const requestMetrics: Readonly<Record<keyof RequestQueries, QueryDescription>> = {
  errors: { description: "failed requests", unit: "share" },
  rate: { description: "requests per second", unit: "" },
  latency: { description: "response time, 95th percentile", unit: "seconds" },
};

const containerMatchers = ['container!=""', 'image!=""'];
const kubeletNote = "It comes from the kubelet's metrics (cAdvisor).";

/** For several pods the highest value counts, because that pod reaches its limit first. */
const containerMetrics: Readonly<Record<string, (place: Place) => Omit<NamedQuery, "limit"> & Partial<NamedQuery>>> = {
  cpu: (place) => ({
    description: "CPU cores, the busiest pod",
    unit: "",
    needs: kubeletNote,
    limit: limitQuery(place, "cpu"),
    query: `max by (container) (rate(container_cpu_usage_seconds_total${selector(place, ...containerMatchers)}[5m]))`,
  }),
  memory: (place) => ({
    description: "memory, the fullest pod",
    unit: "bytes",
    needs: kubeletNote,
    limit: limitQuery(place, "memory"),
    query: `max by (container) (container_memory_working_set_bytes${selector(place, ...containerMatchers)})`,
  }),
  throttled: (place) => ({
    description: "time throttled at the CPU limit",
    unit: "share",
    needs: `${kubeletNote} Only CPU limits throttle.`,
    query: throttledQuery(place),
  }),
  restarts: (place) => ({
    description: "restarts in 30 minutes",
    unit: "",
    needs: "It comes from kube-state-metrics.",
    query: `sum(increase(kube_pod_container_status_restarts_total${selector(place)}[30m]))`,
  }),
};

const limitQuery = (place: Place, resource: string): string =>
  `max by (container) (kube_pod_container_resource_limits${selector(place, `resource="${resource}"`)})`;

const isRequestMetric = (name: string): name is keyof typeof requestMetrics => Object.hasOwn(requestMetrics, name);

const builtIn = [...Object.keys(requestMetrics), ...Object.keys(containerMetrics)];

export const isQueryName = ({ queries }: Pick<Prometheus, "queries">, name: string): boolean =>
  Object.hasOwn(queries, name) || builtIn.includes(name);

/** Configured queries come first: an admin knows best what counts as an error there. */
export async function namedQuery(
  prometheus: Prometheus,
  name: string,
  { place, range }: { readonly place: Place; readonly range: Omit<Range, "stepMs"> },
): Promise<NamedQuery | Refusal> {
  if (Object.hasOwn(prometheus.queries, name)) return configuredQuery(prometheus.queries[name] ?? "", name, place);
  if (isRequestMetric(name)) {
    const metrics = await prometheus.names(requestSelectors(place), range);
    if (isRefusal(metrics)) return metrics;
    const query = requestQueries(place, metrics)[name];
    if (query === undefined) return noRequestMetricsRefusal(prometheus, name, place);
    return { ...requestMetrics[name], query, limit: null, needs: "It needs requests in this time." };
  }
  const make = Object.hasOwn(containerMetrics, name) ? containerMetrics[name] : undefined;
  return make === undefined ? unknownQueryRefusal(prometheus, name, place) : { limit: null, ...make(place) };
}

function configuredQuery(query: string, name: string, place: Place): NamedQuery | Refusal {
  if (place.workload === null && needsWorkload(query))
    return withWrongValue(
      name,
      refuse("missing-argument", `“${name}” is about one workload, not a namespace.`, "Name the workload."),
    );
  const needs = "The query is the configuration's own.";
  return { query: fillTemplate(query, place), description: name, unit: unitOfQuery(query), limit: null, needs };
}

function noRequestMetricsRefusal({ title }: Prometheus, name: string, place: Place): Refusal {
  const what = name === "latency" ? "response times" : "requests";
  return refuse(
    "no-metrics",
    `${title} has no metrics of ${what} for ${placeText(place)}.`,
    `It looks for http_requests_total and what OpenTelemetry, Micrometer and Istio have. An admin can add a query “${name}” to the configuration, under prometheus.queries.`,
  );
}

function unknownQueryRefusal({ queries }: Prometheus, name: string, place: Place): Refusal {
  const all = [...builtIn, ...Object.keys(queries)];
  const near = nearest(name, all);
  const suggestions = near.map((similar) => `metrics ${similar} ${placeText(place)}`);
  return refuseValue(
    name,
    `There is no query called “${name}”.`,
    suggestions.length > 0 ? `Did you mean ${orCommands(suggestions)}?` : `There are ${all.join(", ")}.`,
  );
}

/** Refuses a query's name without a target, if no metric has that name. */
export function missingTargetRefusal(name: string): Refusal {
  return refuse(
    "missing-argument",
    `“${name}” needs a workload or a namespace.`,
    `For example: \`/ops metrics ${name} shop/checkout\``,
  );
}
