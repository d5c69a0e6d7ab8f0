// Finds the labels that Prometheus series share, and names each series by the labels that differ.
import { redactLog } from "../../core/secrets/secrets.ts";
import type { Series } from "./series.ts";

type Label = readonly [name: string, value: string];

export interface SeriesLabels {
  readonly shared: readonly Label[];
  /** The only label in which they differ; null where there are none or several. */
  readonly label: string | null;
  /** Returns "" if no label distinguishes the series. */
  seriesName(series: Series): string;
}

export function compareSeriesLabels(series: readonly Series[]): SeriesLabels {
  const shared = Object.entries(series[0]?.labels ?? {}).filter(([name, value]) =>
    series.every(({ labels }) => labels[name] === value),
  );
  const names = new Set(shared.map(([name]) => name));
  const distinctLabels = (entry: Series) => Object.entries(entry.labels).filter(([name]) => !names.has(name));
  const different = new Set<string>();
  for (const { labels } of series) for (const name of Object.keys(labels)) if (!names.has(name)) different.add(name);
  const label = different.size === 1 ? ([...different][0] ?? null) : null;
  return {
    shared,
    label,
    seriesName: (entry) => (label === null ? labelText(distinctLabels(entry)) : redactLog(entry.labels[label] ?? "")),
  };
}

export function labelText(labels: readonly Label[]): string {
  return labels.map(([name, value]) => (name === "__name__" ? value : redactLog(`${name}=${value}`))).join(", ");
}
