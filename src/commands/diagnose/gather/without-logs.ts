// Keeps logs out of a diagnosis when a policy rule denies the person `logs`.

import type { Person } from "../../../core/person.ts";
import type { Clusters } from "../../../core/ports/clusters.ts";
import type { Ports } from "../../../core/ports/index.ts";
import { isRefusal, refuse } from "../../../core/refusal.ts";
import type { Target } from "../../../core/verbs/params.ts";

/** Returns the same clusters, but without logs if a rule denies them for any part of the target. */
export async function withoutDeniedLogs(
  { clusters, policy }: Pick<Ports, "clusters" | "policy">,
  target: Target,
  person: Person,
): Promise<Clusters> {
  const question = await policy.simulate({ verb: "logs", target, args: {}, gains: null }, person);
  const decision = isRefusal(question) ? question : await policy.decide(question);
  // Having no rule for `logs` is no denial: the rule that allowed `diagnose` accepts what it shows.
  if (!isRefusal(decision) && (decision.kind !== "deny" || decision.code === "no-rule")) return clusters;
  const denied = refuse("cluster-forbids", "A policy rule denies logs.", "To see which: `/ops can-i logs`");
  return {
    ...clusters,
    get: (name) => {
      const cluster = clusters.get(name);
      if (cluster === null) return null;
      const logs = async () => denied;
      return { ...cluster, logs, shared: { ...cluster.shared, logs } };
    },
  };
}
