// Finds the namespace of the bot's service account, which the configuration does not hold.
import { matchesAnyWildcard } from "../core/text/glob.ts";
import type { BotAccount } from "../kubernetes/rbac.ts";
import { rbacFileBeside, readSavedRbac } from "./rbac/saved.ts";

/** The user of a kubeconfig may be a service account too. */
export function accountNamespace(bot: BotAccount | undefined): string | null {
  if (bot?.kind === "ServiceAccount") return bot.namespace;
  return /^system:serviceaccount:([^:]+):/.exec(bot?.name ?? "")?.[1] ?? null;
}

/** The wildcard covers the default namespaces of grants, reapers and further bots. `grants` may be "". */
export function protectedNamespaces(bot: BotAccount | undefined, grants: string): readonly string[] {
  const usual = ["kube-system", "countersign", "countersign-*"];
  const own = [accountNamespace(bot), grants];
  return [...usual, ...new Set(own.flatMap((name) => (name && !matchesAnyWildcard(usual, name) ? [name] : [])))];
}

/** Reads it from the cluster's RBAC file. A damaged file must not stop `doctor`. */
export function savedNamespace(configFile: string, cluster: string): string | null {
  try {
    return accountNamespace(readSavedRbac(rbacFileBeside(configFile, cluster)).options.bot);
  } catch {
    return null;
  }
}
