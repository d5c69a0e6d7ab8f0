// Seeds RBAC for the demo with sign-in: users can read, approvals add a verb's rights, and the bot impersonates.

import { watchReads } from "../../../src/cli/rbac/verbs.ts";
import { verbs } from "../../../src/commands/index.ts";
import type { JsonObject } from "../../../src/core/json/json.ts";
import { roleForVerb } from "../../../src/core/kube/role.ts";
import type { AccessConfig } from "../../../src/core/records/access.ts";
import { catalogueManifests, grantedRoles, recordedRoles } from "../../../src/features/access/model/manifests.ts";
import { rbacObjects } from "../../../src/kubernetes/rbac.ts";
import { watchAccountObjects, watchesUser, watchTriggerObjects } from "../../../src/kubernetes/rbac-watches.ts";
import { demoPeople } from "../../idp/people.ts";
import { DEMO_ACCOUNT } from "../../runbooks.ts";
import { clusterGroup, GUEST } from "../../sign-in/section.ts";
import type { JsonObject as Manifest } from "../json.ts";

/** Of the process that ends grants: neither the bot's nor anybody's else. */
export const DEMO_REAPER = "countersign-reaper";

const group = "rbac.authorization.k8s.io";
const READ = ["get", "list", "watch"];

interface Bound {
  readonly name: string;
  readonly rules: readonly JsonObject[];
  readonly subject: { readonly kind: "User" | "Group"; readonly name: string };
  /** Everywhere when left out. */
  readonly namespaces?: readonly string[];
}

function bound({ name, rules, subject, namespaces }: Bound): readonly JsonObject[] {
  const shared = {
    apiVersion: `${group}/v1`,
    roleRef: { apiGroup: group, kind: "ClusterRole", name },
    subjects: [{ apiGroup: group, ...subject }],
  };
  return [
    { apiVersion: `${group}/v1`, kind: "ClusterRole", metadata: { name }, rules: [...rules] },
    ...(namespaces === undefined
      ? [{ ...shared, kind: "ClusterRoleBinding", metadata: { name } }]
      : namespaces.map((namespace) => ({ ...shared, kind: "RoleBinding", metadata: { name, namespace } }))),
  ];
}

/** Everything is read by every engineer, but what `data` runs: its pods and their logs hold what customers wrote. */
function people(): readonly JsonObject[] {
  const engineers = { kind: "Group", name: clusterGroup("engineers") } as const;
  const overview = [
    {
      apiGroups: [""],
      resources: ["namespaces", "nodes", "services", "events", "serviceaccounts", "persistentvolumes"],
      verbs: READ,
    },
    { apiGroups: ["apps", "batch", "autoscaling", "policy", "networking.k8s.io"], resources: ["*"], verbs: READ },
    { apiGroups: [group, "apiextensions.k8s.io", "storage.k8s.io"], resources: ["*"], verbs: READ },
    { apiGroups: ["argoproj.io"], resources: ["rollouts"], verbs: READ },
    { apiGroups: ["sparkoperator.k8s.io"], resources: ["*"], verbs: READ },
    { apiGroups: ["coordination.k8s.io"], resources: ["leases"], verbs: READ },
    { apiGroups: ["metrics.k8s.io"], resources: ["nodes"], verbs: READ },
  ];
  const whole = [{ apiGroups: ["*"], resources: ["*"], verbs: READ }];
  // They can't watch everything there, so the README's grant of `view` on shop adds something.
  const inShop = [
    { apiGroups: ["*"], resources: ["*"], verbs: ["get", "list"] },
    {
      apiGroups: [""],
      resources: ["pods", "pods/log", "configmaps", "secrets", "persistentvolumeclaims"],
      verbs: READ,
    },
    { apiGroups: ["argoproj.io", "discovery.k8s.io", "events.k8s.io"], resources: ["*"], verbs: READ },
  ];
  return [
    ...bound({ name: "acme:overview", rules: overview, subject: engineers }),
    ...bound({ name: "acme:reader", rules: whole, subject: engineers, namespaces: ["default", "monitoring"] }),
    ...bound({ name: "acme:shop-reader", rules: inShop, subject: engineers, namespaces: ["shop"] }),
  ];
}

/** Runbooks and schedules scale, restart, start Jobs and run named commands. */
function account(): readonly JsonObject[] {
  const rules = [
    { apiGroups: ["apps", "batch", "autoscaling", "policy"], resources: ["*"], verbs: READ },
    { apiGroups: [""], resources: ["namespaces", "pods", "pods/log"], verbs: READ },
    {
      apiGroups: ["apps"],
      resources: ["deployments", "deployments/scale", "statefulsets", "statefulsets/scale"],
      verbs: ["patch"],
    },
    { apiGroups: ["batch"], resources: ["jobs"], verbs: ["create"] },
    { apiGroups: [""], resources: ["pods/exec"], verbs: ["get", "create"] },
  ];
  return bound({
    name: DEMO_ACCOUNT,
    rules,
    subject: { kind: "User", name: DEMO_ACCOUNT },
    namespaces: ["shop", "data"],
  });
}

const written = ["", "apps", "batch", "autoscaling", "policy", "networking.k8s.io", "apiextensions.k8s.io"];

/** What `countersign rbac` prints, for the demo's people. */
function printed(bot: string, access: AccessConfig): readonly JsonObject[] {
  const objects = rbacObjects({
    bot: { kind: "User", name: bot },
    verbs: [...verbs.values()].map(({ name, access }) => ({ role: roleForVerb(name), access: access ?? [] })),
    listed: [
      ...written.map((one) => ({ group: one, resource: "*" })),
      ...["rollouts", "applications"].map((resource) => ({ group: "argoproj.io", resource })),
    ],
    namespaces: null,
    clusterScoped: true,
    standing: false,
    watchesSecrets: true,
    commits: true,
    groups: ["engineers", "platform", "payments-leads", "security"].map(clusterGroup),
    users: [...demoPeople.map(({ userName }) => `acme:${userName}`), GUEST, DEMO_ACCOUNT, watchesUser],
    hasUid: false,
    extraKeys: [],
    granted: grantedRoles(access),
    recorded: recordedRoles(access),
    constrained: true,
  });
  return [
    ...catalogueManifests(access),
    ...objects,
    ...watchAccountObjects(watchReads(), null),
    ...watchTriggerObjects({ kind: "User", name: bot }, true),
  ];
}

/** As `deploy/reaper.yaml` has it. */
function reaper(accounts: string): readonly JsonObject[] {
  const subject = { kind: "User", name: DEMO_REAPER } as const;
  const bindings = [
    { apiGroups: [group], resources: ["rolebindings", "clusterrolebindings"], verbs: ["list", "delete"] },
  ];
  const inOne = [
    { apiGroups: [""], resources: ["serviceaccounts"], verbs: ["list", "delete"] },
    { apiGroups: [""], resources: ["secrets"], verbs: ["delete"] },
  ];
  return [
    ...bound({ name: DEMO_REAPER, rules: bindings, subject }),
    ...bound({ name: `${DEMO_REAPER}:accounts`, rules: inOne, subject, namespaces: [accounts] }),
  ];
}

/** For `objects.put`, at each start: in place of the rights that a bot has which is everybody itself. */
export function signInRights(bot: string, access: AccessConfig): readonly Manifest[] {
  // The reaper looks there even if no role has tokens.
  const grants = { apiVersion: "v1", kind: "Namespace", metadata: { name: access.namespace } };
  // A copy by way of text, since the cluster keeps what it is given and changes it.
  return [grants, ...people(), ...account(), ...printed(bot, access), ...reaper(access.namespace)].map(
    (object) => JSON.parse(JSON.stringify(object)) as Manifest,
  );
}
