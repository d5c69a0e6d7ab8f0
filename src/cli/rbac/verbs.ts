// Picks the verbs that can run in a cluster, with the rights that each needs. `countersign rbac` and `doctor` both use it.

import { allowingRules } from "../../approvals/policy/may-ever.ts";
import { verbs } from "../../commands/index.ts";
import {
  baseReadResources,
  isClusterScoped,
  isHelmVerb,
  readsListedKinds,
  verbReads,
  watchReadResources,
} from "../../commands/reads.ts";
import type { ClusterConfig, Config } from "../../core/config/config.ts";
import { listAt } from "../../core/json/json.ts";
import { roleForVerb } from "../../core/kube/role.ts";
import { isPipelineRule } from "../../core/policy/pipeline-rules.ts";
import { execVerb } from "../../core/policy/pod-commands.ts";
import type { Rule as PolicyRule } from "../../core/policy/policy.ts";
import { matchesWildcard } from "../../core/text/glob.ts";
import type { AccessRule, AnyAction } from "../../core/verbs/action.ts";
import { promotionVerb } from "../../core/verbs/verb-names.ts";
import type { ListedKind } from "../../kubernetes/rbac.ts";
import type { ReadRule } from "../../kubernetes/rbac-own.ts";

export interface VerbRights {
  readonly name: string;
  readonly role: string;
  readonly access: readonly AccessRule[];
  readonly reads: readonly ReadRule[];
}

export interface VerbChoice {
  readonly listed: readonly ListedKind[];
  /** Every verb, whatever the policy and the configuration say. Only `exec` still needs its cluster's key. */
  readonly allVerbs: boolean;
}

/**
 * A verb is in the list unless it is certain that it can't run.
 * Kinds that the cluster does not serve stay in, or the output would change whenever an operator is installed.
 */
export function clusterVerbRights(config: Config, cluster: ClusterConfig, choice: VerbChoice): readonly VerbRights[] {
  return [...verbs.values()].flatMap((verb) => {
    if (verb.name === execVerb && cluster.podCommands === undefined) return [];
    const rules = isConfigured(config, verb) ? rulesAllowingVerb(config, cluster, verb) : [];
    const isNeeded = rules.length > 0 || choice.allVerbs || isNeededByQualityGate(config, verb);
    return isNeeded ? [verbRights(withOpenedAccess(verb, cluster), choice.listed, isNamedInRule(verb, rules))] : [];
  });
}

function withOpenedAccess(verb: AnyAction, { podCommands }: ClusterConfig): AnyAction {
  const isOpened = (rule: AccessRule) => !("onlyWith" in rule) || (podCommands?.[rule.onlyWith].length ?? 0) > 0;
  return { ...verb, access: (verb.access ?? []).filter(isOpened) };
}

function rulesAllowingVerb({ policy }: Config, cluster: ClusterConfig, verb: AnyAction): readonly PolicyRule[] {
  // An extension is decided as the grant that it extends.
  const names = verb.name === "extend" ? ["extend", "grant"] : [verb.name];
  const rules = names.flatMap((name) => allowingRules(policy, { ...verb, name }, cluster));
  // A pipeline changes only what a rule permits its requester too.
  return verb.kind === "read" ? rules : rules.filter((rule) => !isPipelineRule(rule));
}

/** A rule with a quality gate reads the dataset as `quality` does. */
function isNeededByQualityGate({ policy }: Config, { name }: AnyAction): boolean {
  return name === "quality" && policy.rules.some(({ match }) => match.quality !== undefined);
}

function isConfigured({ file, runbooks }: Config, { name, system, asks }: AnyAction): boolean {
  if (name === promotionVerb) return file.promotion !== undefined;
  if (name === "rotate") return runbooks.length > 0;
  const requiredSystem = name === "resize" || name === "query clusters" ? "query-engine" : system;
  const systems = requiredSystem === undefined ? asks : [requiredSystem];
  return systems === undefined || systems.some((key) => listAt(file, key).length > 0);
}

/** `actions: read` and `verbs: "*"` were not written with Secrets in mind, so only a named verb gets rights on Secrets. */
function isNamedInRule({ name }: AnyAction, rules: readonly PolicyRule[]): boolean {
  return rules.some(({ match }) => match.verbs.some((verb) => !verb.startsWith("*") && matchesWildcard(verb, name)));
}

/** The kinds that a Helm release can hold if the admin lists none. */
const chartKinds: readonly ListedKind[] = [
  ...["configmaps", "services"].map((resource) => ({ group: "", resource })),
  ...["daemonsets", "deployments", "statefulsets"].map((resource) => ({ group: "apps", resource })),
];

/** Under `--namespaces`, a listed kind is bound only there. So labels and taints of nodes need a rule for the cluster. */
function nodeAccess({ name }: AnyAction, listed: readonly ListedKind[]): readonly AccessRule[] {
  const patchesNodes = name === "patch" && listed.some((kind) => kindText(kind) === "nodes");
  return patchesNodes ? [{ group: "", resource: "nodes", verbs: ["patch"], in: "cluster" }] : [];
}

function verbRights(verb: AnyAction, listed: readonly ListedKind[], isVerbNamed: boolean): VerbRights {
  const helmKinds =
    isVerbNamed && isHelmVerb(verb)
      ? [{ group: "", resource: "secrets" }, ...(listed.length > 0 ? [] : chartKinds)]
      : [];
  const access = [...(verb.access ?? []), ...nodeAccess(verb, listed)].flatMap((rule): readonly AccessRule[] =>
    "listed" in rule ? [rule, ...helmKinds.map((kind) => ({ ...kind, verbs: rule.verbs }))] : [rule],
  );
  const resources = [
    ...verbReads(verb).filter((resource) => isVerbNamed || resource !== "secrets"),
    ...(readsListedKinds(verb) ? listed.map(kindText) : []),
  ];
  return { name: verb.name, role: roleForVerb(verb.name), access, reads: resources.map(toReadRule) };
}

export const kindText = ({ group, resource }: ListedKind): string => (group === "" ? resource : `${resource}.${group}`);

export function toReadRule(text: string): ReadRule {
  const [kind = "", subresource] = text.split("/");
  const [resource = "", ...parts] = kind.split(".");
  const group = parts.join(".");
  // A right to watch Secrets would start the cache that --watch-secrets asks for.
  const isWatched = kind !== "secrets" && group !== "metrics.k8s.io";
  return {
    apiGroups: [group],
    resources: [subresource === undefined ? resource : `${resource}/${subresource}`],
    verbs: subresource !== undefined ? ["get"] : isWatched ? ["get", "list", "watch"] : ["get", "list"],
    isClusterScoped: isClusterScoped(kind),
  };
}

/** The resources that the topics of watches read. They include no Secrets. */
export const watchReads = (): readonly ReadRule[] =>
  [...new Set([...baseReadResources, ...watchReadResources])].map(toReadRule);

export const basicReads: readonly ReadRule[] = baseReadResources.map(toReadRule);
