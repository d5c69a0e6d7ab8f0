// Finds the grants and permanent RBAC bindings that an access review covers.

import { digestOf } from "../../../core/json/digest.ts";
import { type Json, listAt, mapAt, textAt } from "../../../core/json/json.ts";
import { readGrantId } from "../../../core/kube/installation.ts";
import { fullName, type KubeObject } from "../../../core/kube/kube.ts";
import type { Grant } from "../../../core/records/access.ts";
import type { AccessReviewItem, AccessReviewTerms } from "../../../core/records/access-review.ts";
import { isRefusal } from "../../../core/refusal.ts";
import { type ClusterReader, readAcross, targetsAcross } from "../../../kubernetes/live/across-clusters.ts";
import type { Live } from "../../../kubernetes/live/live.ts";

type ReviewCandidate = Pick<AccessReviewItem, "what" | "access">;

const maxGrants = 10_000;

export async function gatherAccess(
  reader: ClusterReader,
  place: Pick<AccessReviewTerms, "cluster" | "namespace">,
): Promise<{ readonly found: readonly ReviewCandidate[]; readonly gaps: readonly string[] }> {
  const { clusters, grants, checks } = reader.ports;
  const targets = targetsAcross(clusters, place);
  if (isRefusal(targets)) return { found: [], gaps: [targets.message] };
  const denied = checks.denies("grants", []);
  const live = await grants.list({ states: ["planned", "active", "ending"], limit: maxGrants });
  const bindings = await readAcross(reader, targets, async (here) => {
    const kinds = here.namespace === null ? ["clusterrolebindings", "rolebindings"] : ["rolebindings"];
    const { items } = await here.list(...kinds.map((kind) => `${kind}.rbac.authorization.k8s.io`));
    return items.filter((item) => !isDefaultBinding(item.object) && !isOfGrant(item, live)).map(bindingItem);
  });
  const there = live.filter(
    ({ state, objects }) =>
      state === "active" &&
      (["cluster", "namespace"] as const).every(
        (key) => place[key] === undefined || place[key] === objects.at(-1)?.[key],
      ),
  );
  if (denied !== null) return { found: bindings.found, gaps: [denied, ...bindings.gaps] };
  return {
    found: [...(await Promise.all(there.map((grant) => grantItem(reader, grant)))), ...bindings.found],
    gaps: bindings.gaps,
  };
}

/** Hides the details of an incident's grant: the incident may be private, or become so during the review. */
async function grantItem(
  { ports }: ClusterReader,
  { id, role, where, beneficiary, requester }: Grant,
): Promise<ReviewCandidate> {
  const incident = (await ports.requests.get(id))?.incident;
  return {
    what:
      incident === undefined
        ? `${beneficiary.name} has ${role} in ${where} (grant ${id})`
        : `Grant ${id} of ${incident}`,
    access: { kind: "grant", id, humans: [beneficiary.human, requester.human] },
  };
}

/** Anybody can set a label, so the label alone hides no binding. */
function isOfGrant({ ref, object }: Live, grants: readonly Grant[]): boolean {
  const label = readGrantId(mapAt(object, "metadata", "labels"));
  return grants.some(({ id, objects }) => id === label && objects.some((one) => fullName(one) === fullName(ref)));
}

/** The only roles that Kubernetes gives to everybody, or to every service account. */
const forEverybody =
  /^system:(basic-user|public-info-viewer|(service-account-issuer-|cluster-trust-bundle-)?discovery)$/;

/** Whether this is one of Kubernetes' default bindings, with no subject added to it. */
export function isDefaultBinding(binding: KubeObject): boolean {
  const role = textAt(binding, "roleRef", "name");
  const isSystem = (value: Json): boolean => {
    const name = textAt(value, "name");
    if (role === "cluster-admin") return name === "system:masters";
    if (/^system:((un)?authenticated|serviceaccount|anonymous)/.test(name)) return forEverybody.test(role);
    return (
      /^(system:|extension-apiserver-authentication-reader$)/.test(role) &&
      (name.startsWith("system:") ||
        (textAt(value, "kind") === "ServiceAccount" && textAt(value, "namespace") === "kube-system"))
    );
  };
  return (
    textAt(binding, "metadata", "labels", "kubernetes.io/bootstrapping") === "rbac-defaults" &&
    listAt(binding, "subjects").every(isSystem)
  );
}

export const bindingDigest = (binding: KubeObject): string =>
  digestOf([textAt(binding, "metadata", "uid"), mapAt(binding, "roleRef"), listAt(binding, "subjects")]);

function bindingItem({ ref, object }: Live): ReviewCandidate {
  const subjects = listAt(object, "subjects");
  const named = (kind: string) =>
    subjects.filter((subject) => textAt(subject, "kind") === kind).map((subject) => textAt(subject, "name"));
  const who = subjects.map(
    (subject) =>
      `${textAt(subject, "kind")} ${[textAt(subject, "namespace"), textAt(subject, "name")].filter(Boolean).join("/")}`,
  );
  return {
    what: `${fullName(ref)} gives ${textAt(object, "roleRef", "name")} to ${who.join(", ") || "nobody"}`,
    access: {
      kind: "binding",
      object: ref,
      content: bindingDigest(object),
      users: named("User"),
      groups: named("Group"),
    },
  };
}
