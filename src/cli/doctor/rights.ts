// Asks each cluster for the bot's RBAC rights, and reports missing rights and unrestricted impersonation.
import { verbs } from "../../commands/index.ts";
import type { Access } from "../../core/kube/access.ts";
import { isBuiltInGroup } from "../../core/policy/built-in-groups.ts";
import type { AccessRule } from "../../core/verbs/action.ts";
import type { InspectedCluster } from "../../integrations/kubernetes/inspect.ts";
import { type Check, type Finding, fail, ok, warn } from "./finding.ts";

interface Wanted {
  readonly group: string;
  readonly resource: string;
  readonly subresource?: string;
  readonly name?: string;
  readonly verbs: readonly string[];
}

/** Without these there is no status, and nothing can be found or planned. */
const requiredRights: readonly Wanted[] = [
  { group: "apps", resource: "deployments", verbs: ["get", "list", "watch"] },
  { group: "apps", resource: "statefulsets", verbs: ["get", "list", "watch"] },
  { group: "apps", resource: "daemonsets", verbs: ["get", "list", "watch"] },
  { group: "", resource: "pods", verbs: ["get", "list", "watch"] },
  { group: "", resource: "nodes", verbs: ["list", "watch"] },
  { group: "", resource: "namespaces", verbs: ["list"] },
  // Its uid names the cluster: no plan is made without it.
  { group: "", resource: "namespaces", name: "kube-system", verbs: ["get"] },
  { group: "apps", resource: "replicasets", verbs: ["list"] },
  { group: "apps", resource: "controllerrevisions", verbs: ["list"] },
  { group: "autoscaling", resource: "horizontalpodautoscalers", verbs: ["list"] },
  { group: "policy", resource: "poddisruptionbudgets", verbs: ["list"] },
];

/** Each serves a verb or two; without it the cluster refuses just those. */
const optionalRights: readonly Wanted[] = [
  { group: "", resource: "events", verbs: ["list"] },
  { group: "", resource: "pods", subresource: "log", verbs: ["get"] },
  { group: "metrics.k8s.io", resource: "pods", verbs: ["list"] },
  { group: "apps", resource: "deployments", subresource: "scale", verbs: ["get"] },
  { group: "apps", resource: "statefulsets", subresource: "scale", verbs: ["get"] },
  ...["deployments", "statefulsets", "daemonsets"].map((resource) => ({ group: "apps", resource, verbs: ["delete"] })),
  ...[...verbs.values()].flatMap(({ access = [] }) => (access.some((rule) => "granted" in rule) ? [] : named(access))),
];

/**
 * Returns the resources that a verb names. Listed kinds, custom resources and cluster-scoped objects are the admin's
 * choice.
 */
function named(access: readonly AccessRule[]): readonly Wanted[] {
  return access.flatMap((rule) =>
    "resource" in rule && rule.in === undefined && isBuiltInGroup(rule.group) ? [rule] : [],
  );
}

/** Asked for without a name: allowed means allowed for every name there is. */
const impersonated: readonly Wanted[] = ["users", "groups", "serviceaccounts"].map((resource) => ({
  group: "",
  resource,
  verbs: ["impersonate"],
}));

export const checkRights: Check = async ({ clusters, config }) => {
  const people = config.clusters.filter(({ impersonation }) => impersonation !== undefined).map(({ name }) => name);
  const found = clusters
    .filter(({ trouble }) => trouble === null)
    .map((cluster) => (people.some((name) => name === cluster.name) ? ownRights(cluster) : rightsIn(cluster)));
  return (await Promise.all(found)).flat();
};

/**
 * Where people act with their own rights, the bot needs only what its caches hold. `impersonation.ts` checks the rest.
 */
const shared: readonly Wanted[] = [
  { group: "apps", resource: "deployments", verbs: ["list", "watch"] },
  { group: "apps", resource: "statefulsets", verbs: ["list", "watch"] },
  { group: "apps", resource: "daemonsets", verbs: ["list", "watch"] },
  { group: "", resource: "pods", verbs: ["list", "watch"] },
  { group: "", resource: "nodes", verbs: ["list", "watch"] },
  { group: "", resource: "namespaces", verbs: ["list"] },
  { group: "", resource: "namespaces", name: "kube-system", verbs: ["get"] },
];

/** Rights that an impersonating bot does not need, and that would help a thief of its token. */
const excessiveRights: readonly Wanted[] = [
  { group: "", resource: "secrets", verbs: ["get", "list", "delete"] },
  { group: "", resource: "serviceaccounts", subresource: "token", verbs: ["create"] },
  { group: "apps", resource: "deployments", verbs: ["patch", "delete"] },
  { group: "", resource: "pods", subresource: "exec", verbs: ["create"] },
];

async function ownRights(cluster: InspectedCluster): Promise<readonly Finding[]> {
  const [needed, beyond] = await Promise.all([notAllowed(cluster, shared), allowed(cluster, excessiveRights)]);
  const rights = `rights in ${cluster.name}`;
  const print = `To print the RBAC that it needs: countersign rbac --cluster ${cluster.name}`;
  const findings: Finding[] = [];
  if (needed.length > 0)
    findings.push(fail(rights, `The bot has no permission, in all namespaces, to: ${needed.join(", ")}.`, print));
  if (await watchesSecrets(cluster, beyond))
    findings.push(
      ok(rights, "RBAC OK: watch permissions only. The bot may also watch Secrets, to show their changes."),
    );
  else if (beyond.length > 0)
    findings.push(
      warn(rights, `The bot has rights that it does not need: ${beyond.join(", ")}.`, `Remove them. ${print}`),
    );
  return findings.length > 0 ? findings : [ok(rights, "RBAC OK: watch permissions only.")];
}

/** `countersign rbac --watch-secrets` grants exactly list and watch, so that pair is deliberate. */
async function watchesSecrets(cluster: InspectedCluster, beyond: readonly string[]): Promise<boolean> {
  if (beyond.join() !== "list secrets") return false;
  return (await allowed(cluster, [{ group: "", resource: "secrets", verbs: ["watch"] }])).length > 0;
}

async function rightsIn(cluster: InspectedCluster): Promise<readonly Finding[]> {
  const [needed, useful, everybody] = await Promise.all([
    notAllowed(cluster, requiredRights),
    notAllowed(cluster, optionalRights),
    allowed(cluster, impersonated),
  ]);
  const rights = `rights in ${cluster.name}`;
  const findings: Finding[] = [];
  const grant = "Bind a ClusterRole with these rules to the bot's service account.";
  if (needed.length > 0)
    findings.push(fail(rights, `The bot has no permission, in all namespaces, to: ${needed.join(", ")}.`, grant));
  if (useful.length > 0)
    findings.push(
      warn(
        rights,
        `The bot has no permission, in all namespaces, to: ${useful.join(", ")}.`,
        "The cluster refuses commands that need this. Grant it where the bot should do that.",
      ),
    );
  if (findings.length === 0) findings.push(ok(rights, "RBAC OK: the bot has all permissions that its commands need."));
  if (everybody.length > 0)
    findings.push(
      fail(
        `impersonation in ${cluster.name}`,
        `The bot can act as anybody: ${everybody.join(", ")}, without resourceNames.`,
        "An attacker who controls the bot would be cluster admin. Remove impersonate, and * as a verb, from its roles, or limit them by resourceNames.",
      ),
    );
  return findings;
}

async function notAllowed(cluster: InspectedCluster, wanted: readonly Wanted[]): Promise<readonly string[]> {
  return answers(cluster, wanted, (may) => may !== true);
}

async function allowed(cluster: InspectedCluster, wanted: readonly Wanted[]): Promise<readonly string[]> {
  return answers(cluster, wanted, (may) => may === true);
}

async function answers(
  cluster: InspectedCluster,
  wanted: readonly Wanted[],
  keep: (may: boolean | null) => boolean,
): Promise<readonly string[]> {
  const asked = wanted.flatMap(({ verbs, ...what }) =>
    verbs.map((verb): Access => ({ ...what, verb, namespace: null })),
  );
  const told = await Promise.all(asked.map(async (access) => ({ access, may: await cluster.may(access) })));
  return [...new Set(told.filter(({ may }) => keep(may)).map(({ access }) => formatAccess(access)))];
}

function formatAccess({ verb, group, resource, subresource, name }: Access): string {
  const parts = [group === "" ? resource : `${resource}.${group}`, subresource, name];
  return `${verb} ${parts.filter((part) => part !== undefined).join("/")}`;
}
