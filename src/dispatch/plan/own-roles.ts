// Refuses a plan that writes the bot's own roles or bindings, whatever the policy and the cluster allow.

import { type Json, listAt, textAt } from "../../core/json/json.ts";
import { approvedGroupPrefix } from "../../core/kube/approved-group.ts";
import { botObjectName, type Installation, rbacManagerName } from "../../core/kube/installation.ts";
import { fullName } from "../../core/kube/kube.ts";
import { secretReaderUser } from "../../core/kube/secret-reader.ts";
import type { PreviewedChange } from "../../core/records/object-change.ts";
import { allObjectChanges, type Plan } from "../../core/records/plan.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";
import { rbac } from "../../kubernetes/rbac-objects.ts";
import type { Deps } from "../deps.ts";

export async function checkOwnRoles(
  { clusters, config: { installation } }: Pick<Deps, "clusters" | "config">,
  { changes, access }: Plan,
): Promise<Refusal | null> {
  // A grant binds a role of the catalogue to its holder.
  if (access !== undefined) return null;
  const hooks = changes.flatMap((change) => (change.kind === "release" ? change.hooks : []));
  const written = [...allObjectChanges(changes), ...hooks].filter(({ object }) => object.kind.group === rbac);
  for (const [cluster, here] of Map.groupBy(written, ({ object }) => object.cluster)) {
    const botUser = (await clusters.get(cluster)?.botUser?.()) ?? "";
    const own = here.find((change) => isPrinted(change, installation) || bindsBot(change, botUser, installation));
    if (own !== undefined)
      return refuse(
        "bad-argument",
        `${fullName(own.object)} is part of the bot's own RBAC, which the bot never changes.`,
        `The bot's admin installs that with the installer's account, from: countersign rbac --cluster ${cluster} --write`,
      );
  }
  return null;
}

function isPrinted({ object, before, after }: PreviewedChange, installation: Installation): boolean {
  const managers = [before, after].map((state) => textAt(state, "metadata", "labels", "app.kubernetes.io/managed-by"));
  return object.name.split(":")[0] === botObjectName(installation) || managers.includes(rbacManagerName(installation));
}

function bindsBot({ object, before, after }: PreviewedChange, botUser: string, installation: Installation): boolean {
  const isBot = (subject: Json): boolean => {
    const name = textAt(subject, "name");
    const kind = textAt(subject, "kind");
    if (kind === "Group") return name.startsWith(approvedGroupPrefix(installation));
    if (kind === "User" && name === secretReaderUser(installation)) return true;
    const namespace = textAt(subject, "namespace") || object.namespace;
    return botUser === (kind === "ServiceAccount" ? `system:serviceaccount:${namespace}:${name}` : name);
  };
  return [before, after].some((state) => listAt(state, "subjects").some(isBot));
}
