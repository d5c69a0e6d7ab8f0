// Names the bot's objects in a cluster, so that several bots can share one cluster.
// deploy/helm/countersign derives the same names.
import type { JsonObject } from "../json/json.ts";

/** The configuration's `installation`. The first bot of a cluster has none. */
export type Installation = string | undefined;

/** Short enough for the name of a label and of a namespace. */
export const installationPattern = "^[a-z]([-a-z0-9]{0,28}[a-z0-9])?$";

/** Returns what is wrong with the name, or null. */
export function checkInstallation(name: string): string | null {
  if (!new RegExp(installationPattern).test(name))
    return "Write up to 30 lower-case letters, digits and hyphens, beginning with a letter, such as team-b.";
  // Otherwise the bot's namespace could have the same name as another bot's namespace for grants.
  return /^grants(-|$)/.test(name) ? "Write a name that does not begin with “grants”." : null;
}

const suffix = (separator: string, installation: Installation): string =>
  installation === undefined ? "" : `${separator}${installation}`;

/** Returns a name such as `countersign:acts` or `countersign.team-b:acts`. No bot's names begin with another's prefix. */
export function botObjectName(installation: Installation, part?: string): string {
  return `countersign${suffix(".", installation)}${suffix(":", part)}`;
}

/** The admission policy that limits the bot itself. A suffix could give the name of another installation. */
export const admissionPolicyName = (installation: Installation): string => `limits.${botObjectName(installation)}`;

/** The value of `app.kubernetes.io/managed-by` on all that `countersign rbac` prints. */
export const rbacManagerName = (installation: Installation): string => `countersign-rbac${suffix(".", installation)}`;

/** The label on every object of a grant. Its value is the request id. A reaper selects by the key. */
export const grantLabelKey = (installation: Installation): string =>
  `countersign.dev/grant${suffix(".", installation)}`;

/** Reads the request id from any bot's grant label, including this bot's from before `installation` changed. */
export function readGrantId(labels: JsonObject): string | null {
  const [, id] = Object.entries(labels).find(([key]) => /^countersign\.dev\/grant(\.|$)/.test(key)) ?? [];
  return typeof id === "string" ? id : null;
}

/** Where the bot runs, unless the admin chooses another namespace. */
export const botNamespaceName = (installation: Installation): string => `countersign${suffix("-", installation)}`;

export const reaperObjectName = (installation: Installation): string =>
  `countersign-reaper${suffix("-", installation)}`;

/** The default of `access.namespace`. */
export const grantsNamespaceName = (installation: Installation): string =>
  `countersign-grants${suffix("-", installation)}`;

/** `countersign rbac` gives rights only to accounts with these two users. The admin chooses the rights of any other. */
export const watchesUserName = (installation: Installation): string =>
  `countersign-watches${suffix(".", installation)}`;
export const alertsUserName = (installation: Installation): string => `countersign-alerts${suffix(".", installation)}`;
