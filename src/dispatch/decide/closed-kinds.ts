// Builds one refusal for all kinds of a manifest that the policy or the bot's RBAC has closed, with the command that opens them.

import { decidePolicy } from "../../approvals/policy/policy.ts";
import { toQuestion } from "../../approvals/policy/question.ts";
import { riskFactsOf } from "../../approvals/risks/risks.ts";
import { objectPlace } from "../../changes/object-places.ts";
import { mapAt } from "../../core/json/json.ts";
import { kindTitle, resourceName } from "../../core/kube/kube.ts";
import type { Person } from "../../core/person.ts";
import type { Match } from "../../core/policy/match.ts";
import type { Place, Policy } from "../../core/policy/policy.ts";
import type { RiskFact } from "../../core/policy/risk.ts";
import type { Cluster } from "../../core/ports/clusters.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import type { RefusalCode } from "../../core/refusal-codes.ts";
import type { ManifestObject } from "../../core/refusal-details.ts";
import { formatList } from "../../core/text/format-list.ts";
import type { Deps } from "../deps.ts";
import { baseQuestion } from "../plan/question.ts";
import { riskFields } from "../plan/risk-kinds.ts";
import type { Invoked } from "../resolve/invoke-again.ts";
import { type Denial, refuseDenied } from "./denied.ts";

interface RefusedManifest {
  readonly invoked: Invoked;
  readonly person: Person;
  readonly code: RefusalCode;
  /** The objects that would change. */
  readonly objects: readonly ManifestObject[];
  /** What else is wrong with the manifest, or "". */
  readonly otherErrors: string;
}

interface JudgedObject extends ManifestObject {
  readonly denial: Denial | null;
  /** Opening its kind would let it pass. */
  readonly isClosed: boolean;
}

/** Returns null if the refusal has other causes. */
export async function explainClosedKinds(
  deps: Pick<Deps, "clusters" | "policy" | "clock">,
  { invoked, person, code, objects, otherErrors }: RefusedManifest,
): Promise<Refusal | null> {
  const cluster = deps.clusters.get(objects[0]?.object.cluster ?? "");
  // The cluster's admin chooses the rights of a runbook's account.
  if (invoked.action.name !== "apply" || cluster === null || person.runsAs !== undefined) return null;

  const policy = deps.policy();
  const opened = withAllKinds(policy);
  const base = baseQuestion(invoked, { person, now: deps.clock.now(), dryRun: false });
  const denialAt = (place: Place, risks: readonly RiskFact[] = []): Denial | null => {
    const question = toQuestion({ ...base, beneficiary: null, places: [place], ...riskFields(risks) });
    // The policy asks about what an object reaches only once a rule permits the object itself.
    const onceOpen = decidePolicy(opened, question);
    if (onceOpen.kind === "deny" && onceOpen.code === "denied-by-policy") return onceOpen;

    const decision = decidePolicy(policy, question);
    return decision.kind === "deny" && ["no-rule", "denied-by-policy"].includes(decision.code) ? decision : null;
  };
  const judged = objects.map((object) => judge(object, { policy, cluster, denialAt }));
  const closed = judged.filter(({ isClosed }) => isClosed);
  if (closed.length === 0) {
    // Asking for the right would not help.
    const denial = judged.find(({ isForbidden, denial }) => isForbidden && denial?.code === "denied-by-policy")?.denial;
    return denial ? refuseDenied(denial, { verb: "apply" }) : null;
  }

  const kinds = [...new Set(closed.map(({ object }) => resourceName(object)))];
  const isSaid = judged.some(({ denial }) => denial?.reason === otherErrors);
  const others = [...formatDenied(judged), ...(isSaid ? [] : [otherErrors])];
  const message = `The manifest has kinds that are closed in ${cluster.info.name}: ${formatList(kinds, kinds.length)}.`;
  const namespaces = await listNamespaces(cluster, closed);
  // The admin creates a missing namespace for the RoleBindings, so the manifest's labels then change an existing one.
  const isPatched = objects.some((entry) => isLabelledNamespace(entry) && namespaces.includes(entry.object.name));
  const words = [...new Set([...kinds, ...(isPatched ? ["namespaces"] : [])])];
  if (namespaces.length > 0) words.push("--namespaces", namespaces.join());
  if (deps.clusters.all().length > 1) words.push("--clusters", cluster.info.name);
  return refuse(
    code,
    [message, ...others].join("\n").trim(),
    `Leave them out, or ask the bot's admin to run \`countersign init --add kind ${words.join(" ")}\` and the steps that it prints.`,
  );
}

/** Only for wording a refusal: no request is decided by it. */
function withAllKinds(policy: Policy): Policy {
  const rules = policy.rules.map((rule) =>
    rule.effect.kind === "deny" ? rule : { ...rule, match: { ...rule.match, kinds: [] } },
  );
  return { ...policy, rules };
}

/** The admin learns before opening a kind that the manifest would still be denied. */
function formatDenied(judged: readonly JudgedObject[]): readonly string[] {
  const denied = judged.flatMap(({ object, denial, isClosed }) =>
    denial === null || isClosed ? [] : [{ title: `${kindTitle(object.kind)} ${object.name}`, reason: denial.reason }],
  );
  return [...Map.groupBy(denied, ({ reason }) => reason)].map(([reason, some]) => {
    const titles = some.map(({ title }) => title);
    return `${formatList(titles, 3)}: ${reason}`;
  });
}

interface Judge {
  readonly policy: Policy;
  readonly cluster: Cluster;
  readonly denialAt: (place: Place, risks?: readonly RiskFact[]) => Denial | null;
}

/**
 * The policy closes a kind if the person may apply a Deployment in its place. A rule that denies kinds, namespaces or
 * risks is a choice.
 */
function judge(entry: ManifestObject, { policy, cluster, denialAt }: Judge): JudgedObject {
  const place = { ...objectPlace({ ...entry.object, uid: "" }), environment: cluster.info.environment, labels: {} };
  const denial = denialAt(place, entry.change && riskFactsOf([entry.change]));
  if (denial === null) return { ...entry, denial, isClosed: entry.isForbidden };

  const match = policy.rules.find(({ name }) => name === denial.rule)?.match;
  const workload = { ...place, kind: "deployment.apps", namespace: place.namespace ?? "default" };
  // Some risks need a rule that names them, whatever the kind.
  const isOfKind = denialAt(place) !== null && denialAt(workload) === null;
  return { ...entry, denial, isClosed: !(match && isChoice(match)) && isOfKind };
}

/** A rule about namespaces also holds for a ClusterRoleBinding, and for a Namespace of such a name. */
function isChoice(match: Match): boolean {
  const lists = [match.kinds, match.namespaces, match.risks, match.newRisks ?? []];
  return lists.some((list) => list.length > 0) || /\bkind\b/.test(match.if?.expression ?? "");
}

/** The narrowest rights are bound in the objects' namespaces. A new Namespace alone needs no right in it. */
async function listNamespaces(cluster: Cluster, closed: readonly ManifestObject[]): Promise<readonly string[]> {
  const existing = await cluster.namespaces();
  const used = closed.flatMap(({ object }) => object.namespace ?? []);
  const written = closed.flatMap(({ object }) => (resourceName(object) === "namespaces" ? object.name : []));
  return [...new Set([...used, ...written.filter((name) => !isRefusal(existing) && existing.includes(name))])];
}

function isLabelledNamespace({ object, change }: ManifestObject): boolean {
  if (resourceName(object) !== "namespaces") return false;

  const keys = ["labels", "annotations"].flatMap((part) => Object.keys(mapAt(change?.after, "metadata", part)));
  return keys.some((key) => key !== "kubernetes.io/metadata.name");
}
