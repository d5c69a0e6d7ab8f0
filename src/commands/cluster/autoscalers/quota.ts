// Warns if a namespace's quota has no room for the pods that new bounds ask for.

import { at, type JsonObject, listAt, mapAt, textAt } from "../../../core/json/json.ts";
import type { Live } from "../../../kubernetes/live/live.ts";
import { podTemplateOf } from "../../../kubernetes/live/rollouts.ts";
import { podRequestTotal } from "../../../kubernetes/pod-requests.ts";
import { parseQuantity } from "../../../kubernetes/quantity.ts";
import type { Bounds } from "./bounds.ts";
import type { Autoscaled } from "./read.ts";

/** A quota with scopes counts only some pods, and is left out. So are the defaults of a LimitRange. */
export function quotaLines(
  { workload, referred, replicas }: Autoscaled,
  quotas: readonly Live[],
  next: Bounds,
): string[] {
  const pod = podTemplateOf({ ...workload, workload: referred });
  const [tightest] = quotas
    .filter(({ object }) => (at(object, "spec", "scopes") ?? at(object, "spec", "scopeSelector")) === undefined)
    .flatMap(({ object, ref }) =>
      Object.keys(mapAt(object, "status", "hard")).flatMap((resource) => {
        const amount = (part: string) => parseQuantity(textAt(object, "status", part, resource)) ?? 0;
        const each = amountPerPod(pod, resource);
        // Thousandths of a CPU are not exact as floating-point numbers.
        const more = Math.floor(Math.max(0, amount("hard") - amount("used")) / each + 1e-6);
        return each > 0 ? [{ name: ref.name, resource, fits: replicas + more }] : [];
      }),
    )
    .toSorted((a, b) => a.fits - b.fits);
  if (tightest === undefined || tightest.fits >= next.max) return [];
  const { name, resource, fits } = tightest;
  const missed = fits < next.min ? `the minimum of ${next.min}` : `the maximum of ${next.max}`;
  return [`The quota ${name} (${resource}) has room for ${fits} replicas, fewer than ${missed}.`];
}

function amountPerPod(pod: JsonObject, resource: string): number {
  if (resource === "pods" || resource === "count/pods") return 1;
  if (!resource.startsWith("limits.")) return podRequestTotal(pod, resource.replace(/^requests\./, ""));
  return listAt(pod, "spec", "containers")
    .map((container) => parseQuantity(textAt(container, "resources", "limits", resource.slice("limits.".length))) ?? 0)
    .reduce((sum, amount) => sum + amount, 0);
}
