// Checks a role with `recorded: true` for settings and rights that no recorded shell could use.

import type { Config } from "../../core/config/config.ts";
import type { Problem } from "../../core/config/settings.ts";
import type { Json } from "../../core/json/json.ts";
import { sameRules } from "../../core/kube/compare-rules.ts";
import type { RightsRule } from "../../core/kube/rights.ts";
import type { RoleConfig } from "../../core/records/access.ts";
import { shellRules } from "../../core/records/recorded-access.ts";
import { listKeys } from "../checks.ts";

const otherKeys = ["clusterRole", "role", "credential", "allowStreams"] as const;

/** The paths of the problems are relative to the role. */
export function recordedRoleProblems(role: RoleConfig, written: Json, config: Config): readonly Problem[] {
  const problems: Problem[] = listKeys(written, otherKeys).map((key) => ({
    path: [key],
    actual: key,
    message: `“${key}” does not go with “recorded”: the holder gets no binding and no token. Remove it.`,
  }));

  if (role.scope === "cluster")
    problems.push({
      path: ["scope"],
      message: "A recorded role is granted in one namespace, so that closed namespaces stay closed. Remove “scope”.",
    });

  return [...problems, ...ruleProblems(role.rules ?? []), ...setupProblems(config)];
}

function ruleProblems(rules: readonly RightsRule[]): readonly Problem[] {
  if (rules.length === 0) return [{ path: ["rules"], message: "The role has no rules. For any pod, remove “rules”." }];

  const message =
    "A recorded role's rules are exactly create and get on pods/exec, with or without resourceNames. For other rights, add a second role.";
  return rules.flatMap((rule, index) => (isShellRule(rule) ? [] : [{ path: ["rules", index], message }]));
}

/** The bot's group gets these rules in the cluster, so nothing else is let in. */
const isShellRule = (rule: RightsRule): boolean => sameRules([{ ...rule, resourceNames: [] }], shellRules);

/** With sign-in, every cluster must have impersonation already. */
function setupProblems({ identity, agents }: Config): readonly Problem[] {
  const lacking: string[] = [];
  if (identity === null) lacking.push("“identity”, by which its holder signs in");
  if (agents === null) lacking.push("“agents”, through which a terminal reaches the bot");

  return lacking.map((what) => ({ path: ["recorded"], message: `A recorded role needs ${what}.` }));
}
