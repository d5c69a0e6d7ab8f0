// Checks a role with `recorded: true` for settings and rights that no recorded shell could use.

import type { Config } from "../../core/config/config.ts";
import type { Problem } from "../../core/config/settings.ts";
import { getOwn } from "../../core/get-own.ts";
import type { Json } from "../../core/json/json.ts";
import type { RightsRule } from "../../core/kube/rights.ts";
import type { RoleConfig } from "../../core/records/access.ts";
import { shellVerbs } from "../../core/records/recorded-access.ts";
import { listKeys } from "../checks.ts";

const otherKeys = ["clusterRole", "role", "credential", "allowStreams"] as const;

/** By resource of the core group. The bot's group gets these in the cluster, so nothing else is let in. */
const harmlessVerbs: Readonly<Record<string, readonly string[]>> = { "pods/exec": shellVerbs, pods: ["get", "list"] };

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
  const message =
    "A recorded role may have only create and get on pods/exec, and get and list on pods. For other rights, add a second role.";
  const tooWide = rules.flatMap((rule, index) => (isHarmless(rule) ? [] : [{ path: ["rules", index], message }]));
  if (tooWide.length > 0) return tooWide;

  const execRules = rules.filter(({ resources }) => resources.includes("pods/exec"));
  const hasBothVerbs = ({ verbs }: RightsRule): boolean => shellVerbs.every((verb) => verbs.includes(verb));
  if (execRules.length > 0 && execRules.every(hasBothVerbs)) return [];

  return [{ path: ["rules"], message: "A shell needs create and get on pods/exec in one rule. Or remove “rules”." }];
}

function isHarmless({ apiGroups, resources, verbs }: RightsRule): boolean {
  const isCore = apiGroups.every((group) => group === "");
  return isCore && resources.every((name) => verbs.every((verb) => getOwn(harmlessVerbs, name)?.includes(verb)));
}

function setupProblems({ identity, agents, clusters }: Config): readonly Problem[] {
  const lacking: string[] = [];
  if (identity === null) lacking.push("“identity”, by which its holder signs in");
  if (agents === null) lacking.push("“agents”, through which a terminal reaches the bot");
  if (clusters.every(({ impersonation }) => impersonation === undefined))
    lacking.push("a cluster with “impersonation”, since the bot opens each shell as its holder");

  return lacking.map((what) => ({ path: ["recorded"], message: `A recorded role needs ${what}.` }));
}
