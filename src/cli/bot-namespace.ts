// Finds the namespace of the bot's service account, which the configuration does not hold.
import type { BotAccount } from "../kubernetes/rbac.ts";
import { rbacFileBeside, readSavedRbac } from "./rbac/saved.ts";

/** The user of a kubeconfig may be a service account too. */
export function accountNamespace(bot: BotAccount | undefined): string | null {
  if (bot?.kind === "ServiceAccount") return bot.namespace;
  return /^system:serviceaccount:([^:]+):/.exec(bot?.name ?? "")?.[1] ?? null;
}

/** Reads it from the cluster's RBAC file. A damaged file must not stop `doctor`. */
export function savedNamespace(configFile: string, cluster: string): string | null {
  try {
    return accountNamespace(readSavedRbac(rbacFileBeside(configFile, cluster)).options.bot);
  } catch {
    return null;
  }
}
