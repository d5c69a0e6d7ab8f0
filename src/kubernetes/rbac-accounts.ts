// Generates the RBAC objects that let the bot impersonate its configured accounts.

import type { AccountConfig, Config } from "../core/config/config.ts";
import type { JsonObject } from "../core/json/json.ts";
import { botObjectName } from "../core/kube/installation.ts";
import { botSubject, impersonateRules, type RbacInput, reviewRule } from "./rbac.ts";
import { clusterRole, clusterRoleBinding } from "./rbac-objects.ts";

const requestRule = {
  apiGroups: ["authentication.k8s.io"],
  resources: ["userextras/countersign.dev/request"],
  verbs: ["impersonate"],
};

type Accounts = Pick<Config, "accounts" | "runbooks" | "schedules">;

/** Returns the accounts that change something. Their writes name the request in an extra field. */
export function writingAccounts({ accounts, runbooks, schedules }: Accounts): readonly AccountConfig[] {
  return accounts.filter((account) => [schedules, ...runbooks].some((work) => work?.account === account.name));
}

/** Empty if there are no accounts. The cluster's admin binds the accounts' own rights. */
export function accountObjects(
  config: Accounts,
  { bot, constrained, installation }: Pick<RbacInput, "bot" | "constrained" | "installation">,
): readonly JsonObject[] {
  if (config.accounts.length === 0) return [];
  const name = botObjectName(installation, "accounts");
  const writing = writingAccounts(config);
  const reading = config.accounts.filter((account) => !writing.includes(account));
  const rules = [
    ...(reading.length === 0 ? [] : impersonateRules({ ...accountNames(reading), constrained })),
    // A constrained right to write would apply to every person whom the bot may act as. The plain one applies only to
    // these names.
    ...(writing.length === 0
      ? []
      : [...impersonateRules({ ...accountNames(writing), constrained: false }), requestRule]),
    reviewRule,
  ];
  return [clusterRole(name, rules), clusterRoleBinding(name, name, botSubject(bot))];
}

export function accountNames(accounts: readonly AccountConfig[]): Record<"users" | "groups", readonly string[]> {
  return { users: accounts.map(({ user }) => user), groups: [...new Set(accounts.flatMap(({ groups }) => groups))] };
}
