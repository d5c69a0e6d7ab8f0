// Refuses a plan that writes the bot's own roles or bindings, whatever the policy and the cluster allow.

import type { RbacV1Subject, V1RoleBinding } from "@kubernetes/client-node";
import type { ClusterNames } from "../../core/kube/access.ts";
import { approvedGroupPrefix } from "../../core/kube/approved-group.ts";
import { type KubeValue, listAt, textAt } from "../../core/kube/fields.ts";
import { botObjectName, type Installation, rbacManagerName } from "../../core/kube/installation.ts";
import { fullName } from "../../core/kube/kube.ts";
import { secretReaderUser } from "../../core/kube/secret-reader.ts";
import type { Caller } from "../../core/ports/clusters.ts";
import type { PreviewedChange } from "../../core/records/object-change.ts";
import { allObjectChanges, type Plan } from "../../core/records/plan.ts";
import { isRefusal, type Refusal, refuse, withHint } from "../../core/refusal.ts";
import { rbac } from "../../kubernetes/rbac-objects.ts";
import type { Deps } from "../deps.ts";
import { listAffectedBindings, rbacLister } from "./bound-roles.ts";

export async function checkOwnRoles(
  { clusters, config: { installation } }: Pick<Deps, "clusters" | "config">,
  { changes, access }: Plan,
  requester: Caller,
): Promise<Refusal | null> {
  // A grant binds a role of the catalogue to its holder.
  if (access !== undefined) return null;
  const hooks = changes.flatMap((change) => (change.kind === "release" ? change.hooks : []));
  const written = [...allObjectChanges(changes), ...hooks].filter(({ object }) => object.kind.group === rbac);
  for (const [cluster, here] of Map.groupBy(written, ({ object }) => object.cluster)) {
    const printed = here.find((change) => isPrinted(change, installation));
    if (printed !== undefined) return refuseOwn(printed);
    const asBot = clusters.get(cluster);
    const names = await asBot?.botNames?.();
    if (!asBot || !names) return refuseUnknownBot(cluster);
    const list = rbacLister(asBot, clusters.as(requester).get(cluster));
    for (const change of here) {
      const bindings = await listAffectedBindings(list, change);
      if (isRefusal(bindings)) return refuseUnlisted(change, bindings);
      const bindsBot = (binding: KubeValue<V1RoleBinding>): boolean => {
        const namespace = textAt(binding, "metadata", "namespace") || change.object.namespace;
        return listAt(binding, "subjects").some((subject) => isBot(subject, namespace, { ...names, installation }));
      };
      if ([change.before, change.after, ...bindings].some(bindsBot)) return refuseBound(change);
    }
  }
  return null;
}

const refuseOwn = ({ object }: PreviewedChange): Refusal => ({
  ...refuse(
    "bad-argument",
    `${fullName(object)} is part of the bot's own RBAC, which the bot never changes.`,
    `The bot's admin installs that with the installer's account, from: countersign rbac --cluster ${object.cluster} --write`,
  ),
  byOthers: true,
});

const refuseBound = (change: PreviewedChange): Refusal =>
  withHint(
    "Its rights go to the bot, or to a group that the bot is in. An admin can change it with the installer's account.",
    refuseOwn(change),
  );

const refuseUnknownBot = (cluster: string): Refusal => ({
  ...refuse(
    "cluster-rejects",
    `Cluster ${cluster} did not tell the bot's own name, so the bot changes no role or binding there.`,
    "Try again. The cluster must answer kubectl auth whoami for the bot's account.",
  ),
  isRetryable: true,
});

const refuseUnlisted = ({ object }: PreviewedChange, cause: Refusal): Refusal => ({
  ...cause,
  message: `The bot can't tell whether ${fullName(object)} is one of its own roles. ${cause.message}`,
});

function isPrinted({ object, before, after }: PreviewedChange, installation: Installation): boolean {
  const managers = [before, after].map((state) => textAt(state, "metadata", "labels", "app.kubernetes.io/managed-by"));
  return object.name.split(":")[0] === botObjectName(installation) || managers.includes(rbacManagerName(installation));
}

function isBot(
  subject: KubeValue<RbacV1Subject>,
  bindingNamespace: string | null,
  { user, groups, installation }: ClusterNames & { readonly installation: Installation },
): boolean {
  const name = textAt(subject, "name");
  const kind = textAt(subject, "kind");
  if (kind === "Group") return groups.includes(name) || name.startsWith(approvedGroupPrefix(installation));
  if (kind !== "ServiceAccount") return name === user || name === secretReaderUser(installation);
  return user === `system:serviceaccount:${textAt(subject, "namespace") || bindingNamespace}:${name}`;
}
