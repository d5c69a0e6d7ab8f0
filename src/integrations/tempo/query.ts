// What is sought, in TraceQL. Source: grafana.com/docs/tempo/latest/traceql.
import type { WantedTraces } from "../system/trace-search.ts";

/** In quotes a text is nothing but text; no other escapes are known there, and no line may end. */
const quoted = (text: string): string =>
  `"${text
    .toWellFormed()
    .replaceAll(/\p{Cc}/gu, " ")
    .replaceAll(/[\\"]/g, "\\$&")}"`;

/** All of it is asked of one span. Those that failed are asked for apart: the answer does not tell them. */
export function queryOf({ service, operation, attributes, leastMs, isFailed }: WantedTraces): string {
  const conditions = [
    `resource.service.name=${quoted(service)}`,
    ...(operation === null ? [] : [`name=${quoted(operation)}`]),
    ...Object.entries(attributes).map(([key, value]) => `resource.${key}=${quoted(value)}`),
    isFailed ? "status=error" : "status!=error",
    ...(leastMs === 0 ? [] : [`duration>=${Math.floor(leastMs * 1_000)}us`]),
  ];
  // Else it stops at the first that it finds.
  return `{${conditions.join(" && ")}} with (most_recent=true)`;
}
