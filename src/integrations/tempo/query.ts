// Builds the TraceQL query for a trace search. Source: grafana.com/docs/tempo/latest/traceql.
import type { WantedTraces } from "../system/trace-search.ts";

/** Quoted, a text cannot be read as syntax. TraceQL knows no other escapes and allows no line breaks. */
const quoted = (text: string): string =>
  `"${text
    .toWellFormed()
    .replaceAll(/\p{Cc}/gu, " ")
    .replaceAll(/[\\"]/g, "\\$&")}"`;

/** All conditions apply to one span. Failed spans are queried separately, because the answer does not mark them. */
export function queryOf({ service, operation, attributes, minMs, isFailed }: WantedTraces): string {
  const conditions = [
    `resource.service.name=${quoted(service)}`,
    ...(operation === null ? [] : [`name=${quoted(operation)}`]),
    ...Object.entries(attributes).map(([key, value]) => `resource.${key}=${quoted(value)}`),
    isFailed ? "status=error" : "status!=error",
    ...(minMs === 0 ? [] : [`duration>=${Math.floor(minMs * 1_000)}us`]),
  ];
  // Without `most_recent`, Tempo stops at the first matches.
  return `{${conditions.join(" && ")}} with (most_recent=true)`;
}
