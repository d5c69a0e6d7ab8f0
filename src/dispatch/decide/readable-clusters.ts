// Wraps clusters so that no read returns what a policy rule denies to `get`, `describe` or `events`.
import { getQuestions } from "../../approvals/policy/implied.ts";
import { decidePolicy } from "../../approvals/policy/policy.ts";
import { objectPlace } from "../../changes/object-places.ts";
import { type Kind, resourceName } from "../../core/kube/kube.ts";
import type { Person } from "../../core/person.ts";
import type { ImpliedQuestion, Place, Policy } from "../../core/policy/policy.ts";
import { toPolicyRequester } from "../../core/policy/question.ts";
import type { Cluster, Clusters } from "../../core/ports/clusters.ts";
import type { RecentChange } from "../../core/ports/recent-changes.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { matchesAnyWildcard } from "../../core/text/glob.ts";
import type { Deps } from "../deps.ts";

type DecisionContext = Pick<Deps, "policy" | "clock">;

/** Refuses if a rule denies one of these reads. A missing rule denies nothing: the calling verb has its own rule. */
export function checkReads(
  { policy, clock }: DecisionContext,
  person: Person,
  reads: readonly ImpliedQuestion[],
): Refusal | null {
  for (const read of reads) {
    const base = { who: toPolicyRequester(person), risks: [], dryRun: false, now: clock.now() };
    const decision = decidePolicy(policy(), { ...read, ...base, verbKind: "read" });
    if (decision.kind === "deny" && decision.code === "denied-by-policy")
      return refuse(
        "cluster-forbids",
        `The policy rule ${decision.rule} denies “${read.verb}” there.`,
        `Details: \`/ops can-i ${read.verb}\``,
      );
  }
  return null;
}

export function readableClusters(deps: DecisionContext, clusters: Clusters, person: Person): Clusters {
  if (!mayDenyReads(deps.policy())) return clusters;
  return {
    ...clusters,
    get(name) {
      const cluster = clusters.get(name);
      return cluster && readableCluster(cluster, (reads) => checkReads(deps, person, reads));
    },
  };
}

function mayDenyReads({ rules }: Policy): boolean {
  return rules.some(
    ({ effect, match: { verbs, verbKinds } }) =>
      effect.kind === "deny" &&
      (verbKinds.length === 0 || verbKinds.includes("read")) &&
      (verbs.length === 0 || ["get", "describe", "events"].some((verb) => matchesAnyWildcard(verbs, verb))),
  );
}

interface ReadScope {
  readonly kind: Kind;
  readonly namespace: string | null;
  /** If absent, the read covers all objects of the kind. */
  readonly name?: string;
}

function readableCluster(cluster: Cluster, denied: (reads: readonly ImpliedQuestion[]) => Refusal | null): Cluster {
  const { name: clusterName, environment } = cluster.info;
  const check = ({ kind, namespace, name = "" }: ReadScope): Refusal | null => {
    const object = { cluster: clusterName, kind, namespace, name, uid: "" };
    const place: Place = { ...objectPlace(object), environment, labels: {}, labelsKnown: false };
    const asEvents = kind.kind === "Event" ? [{ verb: "events", args: {}, places: [place] }] : [];
    return denied([...getQuestions(place, [resourceName(object)]), ...asEvents]);
  };
  const guarded = (reads: Cluster["shared"]): Omit<Cluster["shared"], "logs"> => ({
    read: async (object) => check(object) ?? reads.read(object),
    list: async (query) => check(query) ?? reads.list(query),
    table: async (query) => check(query) ?? reads.table(query),
  });
  const isShown = async ({ kind, namespace, name }: RecentChange): Promise<boolean> => {
    // Helm keeps its releases in Secrets.
    const found = await cluster.kindOf(kind === "HelmRelease" ? "secrets" : kind);
    return !isRefusal(found) && check({ kind: found, namespace: namespace || null, name }) === null;
  };
  return {
    ...cluster,
    ...guarded(cluster),
    shared: { ...cluster.shared, ...guarded(cluster.shared) },
    async changes(query) {
      const result = await cluster.changes(query);
      if (isRefusal(result)) return result;
      const shown = await Promise.all(result.changes.map(isShown));
      const changes = result.changes.filter((_, index) => shown[index]);
      const hidden = changes.length === shown.length ? [] : ["what the policy denies you"];
      return { ...result, changes, hidden: [...result.hidden, ...hidden] };
    },
  };
}
