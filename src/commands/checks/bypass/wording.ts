// Words a subject and its rights for a row of the check. Pure.

import { formatList } from "../../../core/text/format-list.ts";
import { visible } from "../../../core/text/visible.ts";
import type { Reach } from "./holders.ts";
import { type HeldRight, type Way, ways } from "./rights.ts";
import { parseServiceAccount, type Subject } from "./subjects.ts";

const maxNameLength = 70;

/** Subjects, roles and bindings may have any text as their name. */
export function formatUntrusted(name: string): string {
  const shown = visible(name);
  return shown.length > maxNameLength ? `${shown.slice(0, maxNameLength).toWellFormed()}…` : shown;
}

const wideSubjects: ReadonlyMap<string, string> = new Map([
  ["Group system:authenticated", "Everybody who can sign in (system:authenticated)"],
  ["Group system:unauthenticated", "Anybody, without signing in (system:unauthenticated),"],
  ["User system:anonymous", "Anybody, without signing in (system:anonymous),"],
  ["Group system:serviceaccounts", "Every service account of the cluster"],
]);

export function formatSubject({ kind, name }: Subject): string {
  const account = kind === "User" ? parseServiceAccount(name) : null;
  if (account !== null) return `Service account ${formatUntrusted(`${account.namespace}/${account.name}`)}`;
  const [, namespace] = (kind === "Group" && /^system:serviceaccounts:(.+)$/.exec(name)) || [];
  if (namespace !== undefined) return `Every service account of ${formatUntrusted(namespace)}`;
  return wideSubjects.get(`${kind} ${name}`) ?? `${kind} ${formatUntrusted(name)}`;
}

const phrases: Readonly<Record<Exclude<Way, "change">, readonly [all: string, limited?: string]>> = {
  admission: ["change admission rules", "change some admission rules"],
  impersonate: ["act as other users", "act as some users or groups"],
  certificates: ["approve certificates"],
  escalate: ["give themselves roles", "give themselves some roles"],
  kubelet: ["run commands through nodes/proxy"],
  accounts: ["act as service accounts", "act as some service accounts"],
  exec: ["run commands", "run commands in some pods"],
  secrets: ["read Secrets", "read some Secrets"],
  // One workload is enough to mount any Secret.
  pods: ["read Secrets through pods of their own"],
  forward: ["connect to pods", "connect to some pods"],
};

/** These are named first. */
const notableResources = ["deployments", "statefulsets", "pods", "configmaps", "secrets", "nodes"];

function formatChanges(rights: readonly HeldRight[]): string {
  const resources = new Set(rights.map(({ resource }) => resource));
  const ordered = new Set([...notableResources.filter((name) => resources.has(name)), ...resources]);
  const names = ordered.size > 2 ? `${[...ordered][0]} and ${ordered.size - 1} more kinds` : formatList([...ordered]);
  return `change ${rights.every(({ isLimited }) => isLimited) ? "some " : ""}${names}`;
}

/** Returns one phrase for each way, such as “read Secrets”, the worst first. */
export function formatWays(rights: readonly HeldRight[]): readonly string[] {
  const byWay = Map.groupBy(rights, ({ way }) => way);
  if (byWay.get("secrets")?.some(({ isLimited }) => !isLimited)) byWay.delete("pods");
  return ways.flatMap((way) => {
    const held = byWay.get(way);
    if (held === undefined) return [];
    if (way === "change") return [formatChanges(held)];
    const [all, limited = all] = phrases[way];
    return [held.every(({ isLimited }) => isLimited) ? limited : all];
  });
}

const takeOverPhrases = { bot: "reach the bot's credentials", controllers: "reach the controllers' credentials" };

/** What follows “can”. */
export function formatReach({ open, isAdmin, takesOver }: Reach): string {
  // Admins of a namespace can't turn enforcement off, so there its effect is spelled out.
  const isUnbounded = isAdmin && open.some(({ way }) => way === "admission");
  const all = [
    ...(takesOver === null || isUnbounded ? [] : [takeOverPhrases[takesOver]]),
    ...(isUnbounded ? ["do anything"] : formatWays(open)),
  ];
  // A phrase may have an “and” of its own.
  return all.length > 6 ? `${all.slice(0, 5).join(", ")}, and more` : all.join(", ");
}
