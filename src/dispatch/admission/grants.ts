// Confirms for the admission webhook, by the store and the audit log, that a user holds a grant for a stream into a pod.

import type { V1RoleBinding } from "@kubernetes/client-node";
import { type KubeValue, listAt, textAt } from "../../core/kube/fields.ts";
import type { Store } from "../../core/ports/store.ts";
import { type Grant, isBinding } from "../../core/records/access.ts";
import { objectChanges, type Plan } from "../../core/records/plan.ts";
import type { PodStream } from "../../kubernetes/streams/hint.ts";
import { ruleCovers } from "../../kubernetes/who-can.ts";
import type { Deps } from "../deps.ts";
import { isApprovedDigest } from "./approved-digest.ts";

type UserStream = PodStream & { readonly user: string };

const limit = 10_000;

/** It does not ask the cluster, where a binding may outlast its grant or be made by hand. */
export async function findHeldGrant(
  { store, clock }: Pick<Deps, "store" | "clock">,
  stream: UserStream,
): Promise<Grant | null> {
  const now = clock.now();
  const active = await store.grants.list({ states: ["active"], limit });
  for (const grant of active.filter((one) => mayApply(one, stream, now))) {
    const request = await store.requests.get(grant.id);
    if (request === null || !grantsStream(request.plan, stream)) continue;
    if ((await isApprovedDigest(store, request)) && (await isActiveInLog(store, grant, now))) return grant;
  }
  return null;
}

/** The cluster is the grant's, which follows a rename. The probe only saves reading other people's requests. */
function mayApply({ objects, probe, endsAt }: Grant, { cluster, user }: UserStream, now: number): boolean {
  return objects.at(-1)?.cluster === cluster && now < (endsAt ?? 0) && (probe?.subject.user ?? user) === user;
}

/**
 * Takes the subject, the namespace and the rules from the approved plan, so a role that was widened later adds nothing.
 * `get` alone is not enough: a grant to read everything must not open a shell to a holder who is also an admin.
 */
function grantsStream({ access, changes }: Plan, { user, namespace, pod, subresource }: UserStream): boolean {
  const binding = objectChanges(changes).find(
    ({ object }) => isBinding(object) && (object.namespace ?? namespace) === namespace,
  );
  if (access === undefined || binding === undefined) return false;
  // The store erases the call's body when the request ends.
  const planned: KubeValue<V1RoleBinding> | undefined = binding.after;
  const users = listAt(planned, "subjects").map((subject) =>
    textAt(subject, "kind") === "ServiceAccount"
      ? `system:serviceaccount:${textAt(subject, "namespace")}:${textAt(subject, "name")}`
      : textAt(subject, "name"),
  );
  const wanted = { verb: "create", group: "", resource: "pods", subresource, namespace, name: pod };
  return users.includes(user) && access.rules.some((rule) => ruleCovers(rule, wanted));
}

export async function isActiveInLog({ audit }: Store, { id }: Grant, now: number): Promise<boolean> {
  const codes = ["grant.activated", "grant.extended", "grant.ending", "grant.ended"] as const;
  const records = (await audit.list({ request: id, codes, limit })).filter(({ outcome }) => outcome === "ok");
  if (records.some(({ code }) => code === "grant.ending" || code === "grant.ended")) return false;
  return records.some(({ details }) => now < Number(details.until));
}
