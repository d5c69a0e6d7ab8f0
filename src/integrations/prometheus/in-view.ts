// Narrows a Prometheus to one cluster: adds its matcher to every query, and hides others' targets and rules.
import { type ClusterMatcher, type ClusterView, valuesPattern } from "../../core/config/cluster-scope.ts";
import { isRefusal } from "../../core/refusal.ts";
import { addMatcher, findLabelMatchers } from "./add-matcher.ts";
import type { Prometheus } from "./port.ts";
import type { Rule } from "./state.ts";
import { quote } from "./text.ts";

export function inView(port: Prometheus, view: ClusterView): Prometheus {
  const { matcher, scope } = view;
  if (matcher === null) return { ...port, view };
  const { label, values } = matcher;
  const narrowed = (query: string): string => addMatcher(query, `${label}=~${quote(valuesPattern(values))}`);
  // Where only one cluster is possible, a target without the label belongs to it.
  const targetValues = scope.clusters.length === 1 ? [...values, ""] : values;
  return {
    ...port,
    view,
    whole: port,
    at: (query, ms, signal) => port.at(narrowed(query), ms, signal),
    slowAt: (query, ms) => port.slowAt(narrowed(query), ms),
    over: (query, range, signal) => port.over(narrowed(query), range, signal),
    names: (selectors, range, signal) => port.names(selectors.map(narrowed), range, signal),
    async targets() {
      const all = await port.targets();
      return isRefusal(all) ? all : all.filter(({ labels }) => targetValues.includes(labels[label] ?? ""));
    },
    async rules(signal) {
      const all = await port.rules(signal);
      return isRefusal(all) ? all : all.filter((rule) => appliesTo(rule, matcher));
    },
  };
}

/** A rule that names no cluster applies to all. */
function appliesTo({ labels, query }: Rule, { label, values }: ClusterMatcher): boolean {
  const inQuery = findLabelMatchers(query, label).flatMap(([operator, value]) => (operator === "=" ? [value] : []));
  const ruleClusters = labels[label] ? [labels[label]] : inQuery;
  return ruleClusters.length === 0 || ruleClusters.some((value) => values.includes(value));
}

/** PromQL that people wrote is sent unchanged if it chooses clusters itself. */
export function portForQuery(port: Prometheus, query: string): Prometheus {
  const { view, whole } = port;
  if (view.matcher === null || whole === undefined) return port;
  return findLabelMatchers(query, view.matcher.label).length > 0 ? whole : port;
}
