// Refuses users and groups that would get more from an RBAC manifest than the admin means.

import { isReservedName } from "../../core/account.ts";
import type { ClusterConfig, Config } from "../../core/config/config.ts";
import { botUserName } from "../../kubernetes/grants/removers.ts";
import { accountNames } from "../../kubernetes/rbac-accounts.ts";
import { UsageError } from "../args.ts";
import type { Rights } from "./options.ts";

export function assertSafeSubjects(config: Config, cluster: ClusterConfig, rights: Rights): void {
  const reserved = rights.readers.find(isReservedName);
  if (reserved !== undefined)
    throw new UsageError(`--readers “${reserved}” is not a group of people. Example: --readers oidc:developers`);
  const { bot, users, groups } = rights;
  const accounts = accountNames(config.accounts);
  const actsAs = {
    User: [botUserName(bot), ...(users ?? []), ...accounts.users],
    Group: [...groups, ...accounts.groups],
  };
  const admin = cluster.admins?.find(({ kind, name }) => actsAs[kind].includes(name));
  if (admin !== undefined)
    throw new UsageError(
      `The bot could act as “${admin.name}”, an admin of cluster ${cluster.name}, and so change its own roles. In clusters[].admins, name a group or a service account that the bot does not use.`,
    );
}
