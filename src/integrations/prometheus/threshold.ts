// Finds the threshold of an alerting rule on the same metric as a plot, so that the plot can draw it.
import type { Picture } from "../../core/messages/picture.ts";
import type { Place } from "./place.ts";
import type { Rule } from "./state.ts";

/** Labels that may show that a rule is about something else. */
const subjectLabels = /\b(?:namespace|job|service|app|container|deployment|workload|destination_workload)="([^"]*)"/g;

/** `query` is the plotted query. Returns the lowest threshold, or none. */
export function findThreshold(
  rules: readonly Rule[],
  query: string,
  { namespace, workload }: Place,
): Picture["bounds"] {
  const [, metric = ""] = /rate\((\w+)/.exec(query) ?? [];
  if (metric === "") return [];
  const found = rules.flatMap((rule) => {
    const value = /[^<>=!]>=?\s*([0-9.]+)$/.exec(rule.query.trim())?.[1];
    const isAlike = new RegExp(`\\b${metric}\\b`).test(rule.query) && queryShape(rule.query) === queryShape(query);
    const subjects = [...rule.query.matchAll(subjectLabels)].map(([, name]) => name);
    const isAboutPlace = subjects.every((name) =>
      [namespace, workload, `${namespace}/${workload}`].includes(name ?? ""),
    );
    if (rule.state === "recording" || value === undefined || !isAlike || !isAboutPlace) return [];
    return [{ value: Number(value), says: `alert ${rule.name}` }];
  });
  return found.toSorted((a, b) => a.value - b.value).slice(0, 1);
}

/** Queries are comparable only if both are shares, or both are the same percentile in the same unit. */
function queryShape(query: string): string {
  const quantile = /histogram_quantile\(([0-9.]+)/.exec(query)?.[1] ?? "";
  const factor = /\b100(0?)\b/.exec(query)?.[0] ?? "";
  return `${quantile} ${factor} ${quantile !== "" || query.includes("/")}`;
}
