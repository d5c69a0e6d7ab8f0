// Names the `countersign init` command for a verb that is refused because nobody has set it up.

import { allowingRules } from "../../approvals/policy/may-ever.ts";
import type { ClusterConfig, Config } from "../../core/config/config.ts";
import { databaseSystem } from "../../core/config/databases.ts";
import { getOwn } from "../../core/get-own.ts";
import type { Refusal } from "../../core/refusal.ts";
import type { AnyAction } from "../../core/verbs/action.ts";

const additions: Readonly<Record<string, string>> = {
  apply: "jobs --jobs apply",
  delete: "jobs --jobs delete",
  grant: "access",
  extend: "access",
  exec: "exec",
};

const initHint = (addition: string): string =>
  `The bot's admin can set it up with \`countersign init --add ${addition}\`. That change needs approval.`;

interface Setup {
  readonly policy: Config["policy"];
  readonly clusters: readonly Pick<ClusterConfig, "name" | "environment">[];
}

/** Call it for a refusal that no rule caused. A denial, such as “Manifests come from Git”, is a choice. */
export function withInitHint(
  { policy, clusters }: Setup,
  action: Pick<AnyAction, "kind" | "name" | "system">,
  refusal: Refusal,
): Refusal {
  if (action.system === databaseSystem && (policy.databases ?? []).length === 0)
    return { ...refusal, message: "No database is configured.", hint: initHint("database") };
  const addition = getOwn(additions, action.name);
  if (addition === undefined || clusters.some((cluster) => allowingRules(policy, action, cluster).length > 0))
    return refusal;
  return { ...refusal, hint: `${initHint(addition)} ${refusal.hint}` };
}
