// Parses a place written as cluster:namespace/kind/name, in policy test cases and on the command line.

import { canonicalKind } from "../../approvals/lint/kinds.ts";
import { formatSuggestion } from "../../config/suggestion.ts";
import type { Place } from "../../core/policy/policy.ts";

export interface PlaceContext {
  readonly clusters: readonly { readonly name: string; readonly environment: string; readonly isDefault?: boolean }[];
}

/**
 * `production:payments/deployment.apps/api` is an object, `production:/namespace/shop` has no namespace, and
 * `production:shop/` is all of shop. As in Slack, the default cluster may be left out: `shop/`.
 */
export function readPlace(text: string, context: PlaceContext): Place | { readonly message: string } {
  const colon = text.indexOf(":");
  const [cluster, path] =
    colon === -1 ? splitWithDefaultCluster(text, context) : [text.slice(0, colon), text.slice(colon + 1)];
  const configured = context.clusters.find((entry) => entry.name === cluster);
  if (configured === undefined) {
    const names = context.clusters.map((entry) => entry.name);
    return { message: `“${text}” names no cluster that is configured; ${formatSuggestion(cluster, names)}` };
  }
  const [namespace = "", kind = "", name = "", ...more] = path.split("/");
  if (more.length > 0 || (kind === "" && name !== "") || (kind !== "" && name === ""))
    return { message: `“${text}” is no place; write cluster:namespace/kind/name, cluster:namespace/ or cluster:.` };
  return {
    cluster,
    environment: configured.environment,
    namespace: namespace === "" ? null : namespace,
    kind: kind === "" ? "" : canonicalKind(kind.toLowerCase()),
    name,
    labels: {},
  };
}

function splitWithDefaultCluster(text: string, { clusters }: PlaceContext): readonly [string, string] {
  const defaultCluster = clusters.find((cluster) => cluster.isDefault === true);
  return defaultCluster === undefined || clusters.some((cluster) => cluster.name === text)
    ? [text, ""]
    : [defaultCluster.name, text];
}
