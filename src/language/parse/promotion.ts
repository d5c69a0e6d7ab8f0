// Tells `promote WORKLOAD to ENVIRONMENT` from `promote ROLLOUT`, and looks for its workload in that environment.

import type { Clusters } from "../../core/ports/clusters.ts";
import { type Refusal, refuse, withFixes, withWrongValue } from "../../core/refusal.ts";
import { nearest } from "../../core/text/nearest.ts";
import type { Parsed } from "../../dispatch/resolve/parsed.ts";
import type { DefaultScope } from "../../dispatch/resolve/target-query.ts";

/** “to 100%” and “to the next step” are phrases about a Rollout. */
const rolloutWords = /^(?:\d+%?|-.*|the|a|all|next|step|full|fully|stable|active|completion|everyone|everybody)$/i;

/** `words` follow `promote`. */
export function namesEnvironment(words: readonly string[]): boolean {
  const at = words.findIndex((word) => /^(?:to|because)$/i.test(word));
  const next = words[at + 1];
  return words[at]?.toLowerCase() === "to" && next !== undefined && !rolloutWords.test(next);
}

interface Search {
  readonly clusters: Clusters;
  readonly context: DefaultScope;
}

/** The workload has the same name in each environment. A typed cluster stays, and the verb checks it. */
export function narrowToEnvironment(search: Search, parsed: Parsed, key: string): Search | Refusal {
  const { clusters, context } = search;
  const param = parsed.action.params[key]?.target?.inEnvironment ?? "";
  const environment = parsed.typed[param];
  if (environment === undefined) return search;
  const infos = clusters.all().filter((info) => info.environment === environment);
  if (infos.length === 0) {
    const names = [...new Set(clusters.all().map((info) => info.environment))];
    const message = `No cluster has the environment “${environment}”.`;
    const near = nearest(environment, names);
    const instead = (near.length > 0 ? near : names).map((name) => ({ [param]: name }));
    return withFixes(
      instead,
      withWrongValue(environment, refuse("not-promotable", message, `Environments: ${names.join(", ")}`)),
    );
  }
  if (parsed.cluster !== null || /^[^/]*:/.test(parsed.typed[key] ?? "")) return search;
  const cluster = infos.find(({ name }) => name === context.cluster)?.name ?? null;
  return { clusters: { ...clusters, all: () => infos }, context: { ...context, cluster } };
}
