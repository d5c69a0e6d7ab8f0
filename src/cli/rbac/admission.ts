// The parts of an RBAC manifest that are for the bot's admission policy and for the kinds that `init` has opened.

import type { Config } from "../../core/config/config.ts";
import type { JsonObject } from "../../core/json/json.ts";
import { admissionPolicyName, botObjectName } from "../../core/kube/installation.ts";
import { type AddedKind, addedVerbs, isInOneNamespace, parseAddedKind } from "../../kubernetes/added-kinds.ts";
import { admissionPolicyObjects, removeAdmissionPolicyCommand } from "../../kubernetes/admission/policy.ts";
import { botSubject } from "../../kubernetes/rbac.ts";
import { addedKindWriters } from "../../kubernetes/rbac-added-kinds.ts";
import { clusterRole, clusterRoleBinding } from "../../kubernetes/rbac-objects.ts";
import { UsageError } from "../args.ts";
import { protectedNamespaces } from "../bot-namespace.ts";
import type { RbacOptions, Rights } from "./options.ts";
import { kindText } from "./verbs.ts";

/** Leaves out the saved kinds that the other options close. */
export function readAddedKinds({ addedKinds = [], admissionPolicy, namespaces }: RbacOptions): readonly AddedKind[] {
  return addedKinds.flatMap((text) => {
    const kind = parseAddedKind(text);
    if (kind === null)
      throw new UsageError(`--added-kinds “${text}” is not SCOPE/RESOURCE. Example: */serviceaccounts,shop/secrets`);
    if (isInOneNamespace(kind) && namespaces?.includes(kind.scope) === false) return [];
    // Whoever may create Secrets could get any account's token, unless the admission policy refuses that.
    return kind.resource === "secrets" && admissionPolicy !== true ? [] : [kind];
  });
}

export function admissionObjects({ access }: Config, rights: Rights): readonly JsonObject[] {
  if (!rights.hasAdmissionPolicy) return [];
  const { installation, bot, granted } = rights;
  const written = [...rights.listed.map(kindText), ...rights.addedKinds.map(({ resource }) => resource)];
  const grantable = [
    ...[...granted.clusterRoles, ...granted.wide].map((name) => `ClusterRole/${name}`),
    ...granted.roles.map((name) => `Role/${name}`),
  ];
  const policy = admissionPolicyObjects({
    ...rights,
    protectedNamespaces: protectedNamespaces(bot, access.namespace),
    accounts: granted.accounts,
    boundRoles: written.some((resource) => /^(cluster)?rolebindings\./.test(resource)) ? null : grantable,
  });

  // For `doctor`.
  const reader = botObjectName(installation, "reads-admission-policy");
  const rule = {
    apiGroups: ["admissionregistration.k8s.io"],
    resources: ["validatingadmissionpolicybindings"],
    resourceNames: [admissionPolicyName(installation)],
    verbs: ["get"],
  };
  return [...policy, clusterRole(reader, [rule]), clusterRoleBinding(reader, reader, botSubject(bot))];
}

export function admissionLines({ access }: Config, rights: Rights): readonly string[] {
  if (!rights.hasAdmissionPolicy) return [];
  const { installation, bot, privilegedNamespaces } = rights;
  const exceptions = privilegedNamespaces.length === 0 ? "" : ` (except in ${privilegedNamespaces.join(", ")})`;
  return [
    `Admission policy: ${admissionPolicyName(installation)} refuses the bot and its approved groups workloads that gain privileges, host mounts or host namespaces${exceptions}, token Secrets, new owners of claims, and new code or configuration in ${protectedNamespaces(bot, access.namespace).join(", ")}.`,
    `To remove it, and with it the rights on added Secrets: ${removeAdmissionPolicyCommand(installation)}`,
  ];
}

export function addedKindLines(rights: Rights): readonly string[] {
  const writers = [...addedKindWriters(rights).values()];
  if (writers.length === 0) return [];

  const groups = Map.groupBy(rights.addedKinds, (kind) => `${kind.resource} ${isInOneNamespace(kind)}`);
  const parts = [...groups.values()].flatMap((kinds) =>
    kinds.slice(0, 1).map((kind) => {
      const verbs = [...new Set(writers.flatMap((wanted) => addedVerbs(kind, wanted)))].sort().join(", ");
      const where = isInOneNamespace(kind) ? ` in ${kinds.map(({ scope }) => scope).join(", ")}` : "";
      return `${kind.resource}${where} (${verbs})`;
    }),
  );
  return [`Added kinds: ${parts.join("; ")}. To add one: countersign init --add kind KIND`];
}
