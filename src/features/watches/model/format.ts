// Names what a watch covers, for messages and commands.
import type { WatchScope, WatchTopic } from "../../../core/records/watch.ts";
import { selectorText } from "../../../kubernetes/selectors/text.ts";

/** Formats the scope as a command's target: `production:`, `production:shop/` or `production:shop/deployment/checkout`. */
export function formatTarget({ cluster, namespace, workload }: WatchScope): string {
  const object = workload === undefined ? "" : `${workload.kind.toLowerCase()}/${workload.name}`;
  return `${cluster}:${namespace === null ? "" : `${namespace}/`}${object}`;
}

export function formatScope(scope: WatchScope): string {
  const place = scope.namespace === null ? `all of ${scope.cluster}` : formatTarget(scope).replace(/\/$/, "");
  return scope.selector === undefined ? place : `${place} with ${selectorText(scope.selector)}`;
}

/** The scope as the arguments of `watch`. */
export function formatArguments(scope: WatchScope): string {
  const selector = selectorText(scope.selector);
  if (selector === "") return formatTarget(scope);
  return `${formatTarget(scope)} --selector ${selector.includes(" ") ? `"${selector}"` : selector}`;
}

export const formatTopics = (topics: readonly WatchTopic[]): string => topics.join(", ").replace("-", " ");
