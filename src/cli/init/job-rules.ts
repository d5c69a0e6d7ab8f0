// Builds the rules that permit apply, delete, grant and exec in a cluster, and those that protect the bot from them.
import type { JsonObject } from "../../core/json/json.ts";
import { singularOf } from "../../core/kube/kube.ts";
import { allGroups } from "./policies.ts";

export type Job = "apply" | "delete" | "grant" | "exec";
export type NamedEntry = JsonObject & { readonly name: string };

export interface JobScope {
  readonly cluster: string;
  /** How many people approve. */
  readonly count: number;
  /** Whether ordinary changes run at once there. */
  readonly isRelaxed: boolean;
  /** They do so for all engineers and namespaces. Where the admin has narrowed that, each job needs approval. */
  readonly isOpenToAll: boolean;
  /** The rule that denies manifests there, if it exists. */
  readonly manifestsRule: string | null;
}

/** None of these holds secrets, gives rights or keeps data. Helm's default kinds are among them, since a list replaces those. */
export const jobResources = [
  ...["deployments.apps", "statefulsets.apps", "daemonsets.apps", "jobs.batch", "cronjobs.batch", "pods"],
  ...["services", "ingresses.networking.k8s.io", "configmaps"],
  ...["horizontalpodautoscalers.autoscaling", "poddisruptionbudgets.policy"],
];

/** The rules name the kinds too: the bot has rights on others, such as RoleBindings for grants. */
const kinds = jobResources.map(singularOf);

/** With these, a pod or a Service reaches beyond its namespace, and so into the protected ones. */
const escapeRisks = ["pod-privileged", "host-path", "host-namespace", "service-account-power", "network-exposure"];

export function jobRules(job: Job, { cluster, count, isOpenToAll, manifestsRule }: JobScope): readonly NamedEntry[] {
  const [approved, allowed] = [{ approvals: { count, from: "approvers" } }, { allow: true }];
  const rule = (purpose: string, when: JsonObject, effect: JsonObject = approved): NamedEntry => ({
    name: `${cluster}-${purpose}`,
    when: { clusters: cluster, groups: allGroups, ...when },
    ...effect,
  });
  const replaces = manifestsRule === null ? {} : { replaces: manifestsRule };
  switch (job) {
    case "apply":
      // Unlike the other edits, a patch reaches any field. So it comes with these kinds and the rule on risks.
      return [
        rule("apply", { verbs: ["apply", "patch"], kinds }, { ...(isOpenToAll ? allowed : approved), ...replaces }),
        ...(isOpenToAll ? [rule("risky", { verbs: ["apply", "set image"], kinds, newRisks: escapeRisks })] : []),
      ];
    case "delete":
      return [
        rule("delete", { verbs: "delete", kinds: kinds.filter((kind) => !isOpenToAll || kind !== "pod") }),
        ...(isOpenToAll ? [rule("delete-pods", { verbs: "delete", kinds: "pod" }, allowed)] : []),
      ];
    case "grant":
      return [rule("grant", { verbs: ["grant", "extend"] })];
    case "exec":
      return [rule("exec", { verbs: "exec" }), rule("exec-free", { verbs: "exec", risks: "free-command" })];
  }
}

/** `set env` and the other edits count as `apply`. Where nobody would approve them, the remaining verbs are denied too. */
export function protectionRule({ cluster, isRelaxed }: JobScope, namespaces: readonly string[]): NamedEntry {
  const unapproved = isRelaxed ? ["restart", "rollback", "scale", "pause", "resume", "run"] : [];
  return {
    name: `${cluster}-protected`,
    when: {
      clusters: cluster,
      namespaces,
      verbs: ["apply", "delete", "grant", "exec", "set image", ...unapproved],
      // An object of an outside system has no namespace, which a denial would take for any.
      if: 'place.namespace != "" || place.name == ""',
    },
    deny: "This could reach kube-system or the bot's own namespaces. Ask the cluster's admin.",
  };
}

/** A ClusterRoleBinding is in no namespace, but gives its rights in the protected ones too. */
export function wideGrantsRule({ cluster }: JobScope): NamedEntry {
  return {
    name: `${cluster}-wide-grants`,
    when: { clusters: cluster, verbs: "grant", kinds: "clusterrolebinding.rbac.authorization.k8s.io" },
    deny: "A grant on the whole cluster covers kube-system and the bot's own namespaces. Ask for one namespace.",
  };
}

export function jobCases(job: Job, { cluster, count, isOpenToAll }: JobScope): readonly NamedEntry[] {
  const object = job === "grant" ? "" : "deployment.apps/checkout";
  const given = (namespace: string) => ({
    who: { groups: "engineers" },
    verb: job,
    places: [`${cluster}:${namespace}/${object}`],
  });
  const runsAtOnce = isOpenToAll && job === "apply";
  return [
    {
      name: `${job} in ${cluster} ${runsAtOnce ? "runs at once" : "needs approval"}`,
      given: given("shop"),
      expect: runsAtOnce ? "allow" : { approvals: { need: `${count} of approvers` } },
    },
    { name: `no ${job} in kube-system of ${cluster}`, given: given("kube-system"), expect: "deny" },
  ];
}
