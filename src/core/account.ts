// Accounts: under whose name the bot does what nobody typed. By themselves they only read.
import type { AccountConfig } from "./config/config.ts";
import { asHumanId } from "./ids.ts";
import { approvedPrefix } from "./kube/role.ts";
import type { Person } from "./person.ts";
import { type Refusal, refuse } from "./refusal.ts";

/** As rules name it in `subjects`, and records as its id; no member id of Slack looks so. */
export const accountPrefix = "account:";

/** In no group, so that no approval can be its own; as surely known as a sign-in, since the countersigned configuration names it. */
export function accountPerson({ name, title, user, groups }: AccountConfig, zone: string): Person {
  const id = `${accountPrefix}${name}`;
  return {
    human: asHumanId(id),
    account: { enterpriseId: null, teamId: "", userId: id },
    subject: null,
    assurance: "linked",
    name: title,
    zone,
    groups: [],
    runsAs: { user, groups },
  };
}

/** Names in clusters that only the cluster or an approval may give. */
export function isReservedName(name: string): boolean {
  return name.startsWith("system:") || name.startsWith(approvedPrefix);
}

/** What it asks for becomes a request only when a person asks for it. */
export function accountCannot(title: string): Refusal {
  return refuse(
    "not-a-member",
    `“${title}” is an account of the bot, and accounts can only read.`,
    "Somebody must type the command, and is then the requester.",
  );
}
