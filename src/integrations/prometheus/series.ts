// Parses Prometheus query results into series.
// Source: prometheus.io/docs/prometheus/latest/querying/api, “Expression query result formats”.

import { mapInSlices } from "../../core/async/event-loop.ts";
import { at, type Json, listAt, mapAt, textAt } from "../../core/json/json.ts";

/** Numbers come as text, since JSON has no NaN and no infinity. */
export type Sample = readonly [atMs: number, value: number];

export interface Series {
  readonly labels: Readonly<Record<string, string>>;
  readonly samples: readonly Sample[];
}

/** Returns null for an unknown result type. */
export async function parseSeries(data: Json): Promise<readonly Series[] | null> {
  const result = at(data, "result");
  if (!Array.isArray(result)) return null;
  const list = result as readonly Json[];
  switch (textAt(data, "resultType")) {
    case "scalar":
      return [{ labels: {}, samples: parseSamples([list]) }];
    case "vector":
      return mapInSlices(list, (entry) => ({
        labels: parseLabels(entry, "metric"),
        samples: parseSamples([at(entry, "value") ?? null]),
      }));
    case "matrix":
      return mapInSlices(list, (entry) => ({
        labels: parseLabels(entry, "metric"),
        samples: parseSamples(listAt(entry, "values")),
      }));
    default:
      return null;
  }
}

export function parseLabels(value: Json, key: string): Readonly<Record<string, string>> {
  return Object.fromEntries(Object.entries(mapAt(value, key)).map(([name, value]) => [name, String(value)]));
}

function parseSamples(values: readonly Json[]): readonly Sample[] {
  return values.flatMap((value): readonly Sample[] => {
    const [second, text] = Array.isArray(value) ? (value as readonly Json[]) : [];
    return typeof second === "number" && typeof text === "string" ? [[second * 1_000, parseNumber(text)]] : [];
  });
}

function parseNumber(text: string): number {
  if (text === "+Inf" || text === "-Inf") return text === "+Inf" ? Number.POSITIVE_INFINITY : Number.NEGATIVE_INFINITY;
  return Number(text);
}
