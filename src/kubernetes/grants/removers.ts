// Names who may delete a grant's objects under enforcement: the bot and its reaper.

import { botNamespaceName, type Installation, reaperObjectName } from "../../core/kube/installation.ts";
import type { BotAccount } from "../rbac.ts";

const accountPrefix = (namespace: string): string => `system:serviceaccount:${namespace}:`;

export const defaultBotAccount = (installation: Installation): BotAccount => ({
  kind: "ServiceAccount",
  namespace: botNamespaceName(installation),
  name: "countersign",
});

export const botUserName = (bot: BotAccount): string =>
  bot.kind === "User" ? bot.name : accountPrefix(bot.namespace) + bot.name;

/** Returns CEL. `rbac --reaper` prints a fixed name, but the chart names its reaper after the release. */
export function isRemoverExpression(installation: Installation, bot = defaultBotAccount(installation)): string {
  const usualNamespace = botNamespaceName(installation);
  const reaper = reaperObjectName(installation);
  const users = JSON.stringify([botUserName(bot), accountPrefix(usualNamespace) + reaper]);
  const prefix = JSON.stringify(accountPrefix(bot.kind === "User" ? usualNamespace : bot.namespace));
  const suffix = JSON.stringify(reaper.replace("countersign", ""));
  const user = "request.userInfo.username";
  return `(${user} in ${users} || (${user}.startsWith(${prefix}) && ${user}.endsWith(${suffix})))`;
}

/** Makes the expressions for two accounts of the bot equal. */
export const withoutBotAccount = (expression: string): string =>
  expression
    .replace(/(?<=username in \[)"(?:[^"\\]|\\.)*"/, '""')
    .replace(/(?<=username\.startsWith\("system:serviceaccount:)[a-z0-9-]+(?=:"\))/, "");
