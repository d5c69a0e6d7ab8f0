// Tells a person whose groups have expired to sign in again, wherever that may change an answer.

import type { Config } from "../../core/config/config.ts";
import type { Message, Part } from "../../core/messages/message.ts";
import type { Person } from "../../core/person.ts";
import type { Cluster, Clusters } from "../../core/ports/clusters.ts";
import type { Reply } from "../../core/ports/surface.ts";
import { hasDetail, hintOf, isRefusal, type Refusal, withDetail, withHint, withoutDetail } from "../../core/refusal.ts";
import type { RefusalCode } from "../../core/refusal-codes.ts";
import { expiredGroupsHint, signInAgainHint } from "../../core/sign-in-again.ts";
import type { AnyAction } from "../../core/verbs/action.ts";
import { sentence } from "../../core/verbs/command-text.ts";
import type { Deps } from "../deps.ts";

type ConfigDeps = Pick<Deps, "config">;

const note = `Your groups have expired, so this answer is without them. ${signInAgainHint}`;
const notePart: Part = { kind: "text", icon: "warn", text: sentence(note) };

/** Adds the warning to the answer of a verb that reads clusters, or lists what the person can approve. */
export function withExpiredGroupsNote<A extends Message | Refusal>(
  deps: ConfigDeps,
  answer: A,
  { person, action }: { readonly person: Person; readonly action: Pick<AnyAction, "name" | "needs"> },
): Message | Refusal {
  const lacksGroups = action.needs.includes("clusters") && lacksClusterGroups(deps, person);
  if (isRefusal(answer)) return lacksGroups ? withExpiryHint(answer) : answer;
  const isAffected = lacksGroups || (action.name === "approvals" && lacksPolicyGroups(person));
  return isAffected ? { ...answer, parts: [...answer.parts, notePart] } : answer;
}

/** For App Home, which lists nothing that the person could approve only by an expired group. */
export function expiredGroupsParts(person: Person): readonly Part[] {
  const text = `Your groups have expired, so this page is without them. ${signInAgainHint}`;
  return lacksPolicyGroups(person) ? [{ kind: "text", icon: "warn", text: sentence(text) }] : [];
}

/** Refusals that membership in a policy group could lift. The policy's own denials already mention that. */
const policyGroupCodes: ReadonlySet<RefusalCode> = new Set([
  "not-eligible",
  "not-yours",
  "not-linked",
  "cannot-lend",
  "private-incident",
]);
/** A cluster hides what a person may not list. */
const clusterGroupCodes: ReadonlySet<RefusalCode> = new Set(["cluster-forbids", "no-such-target", "no-such-namespace"]);

export function askToSignInAgain(deps: ConfigDeps, person: Person, refusal: Refusal): Refusal {
  if (refusal.code === "cluster-forbids" && refusal.cause === "groups-expired")
    return { ...refusal, code: "groups-too-old" };
  const mayHelp =
    (policyGroupCodes.has(refusal.code) && lacksPolicyGroups(person)) ||
    (clusterGroupCodes.has(refusal.code) && lacksClusterGroups(deps, person));
  return mayHelp ? withExpiryHint(refusal) : refusal;
}

export function replyToSignInAgain(deps: ConfigDeps, person: Person, reply: Reply): Reply {
  return reply.kind === "refusal" ? { ...reply, refusal: askToSignInAgain(deps, person, reply.refusal) } : reply;
}

function withExpiryHint(refusal: Refusal): Refusal {
  if (refusal.byOthers === true || hasDetail(refusal, "sign-in-again")) return refusal;
  return withDetail({ kind: "sign-in-again" }, withHint([expiredGroupsHint, hintOf(refusal)], refusal));
}

function lacksPolicyGroups({ isLapsed, unknownGroups, unconfirmedGroups }: Person): boolean {
  return isLapsed === true && (unknownGroups ?? unconfirmedGroups) !== undefined;
}

function lacksClusterGroups({ config }: ConfigDeps, { isLapsed, runsAs }: Person): boolean {
  return isLapsed === true && runsAs === undefined && config.clusters.some(sendsGroups);
}

function sendsGroups({ impersonation }: Config["clusters"][number]): boolean {
  return (impersonation?.groups ?? null) !== null;
}

/**
 * A cluster that is queried without the person's groups reports a missing permission, and verbs quote that in their
 * answers. This replaces the text but keeps the code, because verbs continue without what is forbidden.
 */
export function withExpiredGroupsHint(deps: ConfigDeps, clusters: Clusters): Clusters {
  return {
    ...clusters,
    as(caller) {
      const theirs = clusters.as(caller);
      return caller.kind === "person" && lacksClusterGroups(deps, caller.person)
        ? rewordClusters(deps, theirs)
        : theirs;
    },
  };
}

function rewordClusters(deps: ConfigDeps, clusters: Clusters): Clusters {
  return {
    ...withExpiredGroupsHint(deps, clusters),
    get(name) {
      const cluster = clusters.get(name);
      const isAffected = deps.config.clusters.some((item) => item.name === name && sendsGroups(item));
      if (cluster === null || !isAffected) return cluster;
      const helm: Cluster["helm"] = async (manifests) => rewordRefusals(name, await cluster.helm(manifests));
      return { ...rewordRefusals(name, cluster), shared: rewordRefusals(name, cluster.shared), helm };
    },
  };
}

/** Covers every method, so that a new one can't be forgotten. */
function rewordRefusals<Port extends object>(cluster: string, port: Port): Port {
  const reword = (answer: unknown): unknown => {
    if (!isRefusal(answer) || answer.byOthers === true) return answer;
    if (answer.code === "groups-too-old") return withHint(signInAgainHint, answer);
    if (answer.code !== "cluster-forbids") return answer;
    const message = `Your groups have expired, and cluster ${cluster} refuses this without them.`;
    return withDetail(
      { kind: "sign-in-again" },
      withoutDetail("missing-right", withHint(signInAgainHint, { ...answer, message, cause: "groups-expired" })),
    );
  };
  const wrapped = Object.entries(port).map(([name, method]: [string, unknown]) => {
    if (typeof method !== "function") return [name, method];
    const call = (...args: readonly unknown[]): unknown => {
      const answer: unknown = method.apply(port, args);
      return answer instanceof Promise ? answer.then(reword) : answer;
    };
    return [name, call];
  });
  return Object.fromEntries(wrapped) as Port;
}
