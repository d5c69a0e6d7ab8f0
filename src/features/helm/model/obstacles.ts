// Refuses changes to a Helm release that has an operation pending or that Flux owns.

import { labelsOf } from "../../../core/kube/kube.ts";
import type { ReleaseContent, RevisionHead } from "../../../core/ports/helm.ts";
import { isPending } from "../../../core/records/helm.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { type FoundRelease, findRevision } from "./release.ts";

export function checkNotPending(found: FoundRelease): Refusal | null {
  const { newest, title, words } = found;
  const { name, namespace, revision, status, createdAt } = newest;
  if (!isPending(status)) return null;
  const lastDeployed = findRevision(found, undefined);
  const repair = isRefusal(lastDeployed) ? `uninstall ${name}` : `rollback ${name} ${lastDeployed.revision}`;
  const since = `${new Date(createdAt).toISOString().slice(0, 16).replace("T", " ")} UTC`;
  const hint = mayFinishByUninstall(newest)
    ? `If that run has ended, remove what is left: \`/ops helm uninstall ${words}\``
    : `If that run has died, repair it in a terminal: helm ${repair} -n ${namespace}. To check again: \`/ops helm status ${words}\``;
  return refuse(
    "target-locked",
    `${title} is ${status} at revision ${revision}, from ${since}. ${describeWriter(newest)}`,
    hint,
  );
}

/** A second uninstallation does no harm, and the release's lock keeps it from meeting one of the bot's own installations. */
export function mayFinishByUninstall({ status, request }: RevisionHead): boolean {
  return status === "uninstalling" || (status === "pending-install" && request !== "");
}

function describeWriter({ request, requester, manager }: RevisionHead): string {
  if (request !== "") return `Its Secret names request ${request} of ${requester}.`;
  const program = manager === "" ? "" : `The program “${manager}” wrote it. `;
  return `${program}Helm records no user; the cluster's audit log does.`;
}

/** Flux's helm-controller labels every object before Helm stores the manifest. */
export function checkNotOwnedByFlux(
  { title, cluster, newest }: FoundRelease,
  { objects }: ReleaseContent,
): Refusal | null {
  const labels = objects.map(labelsOf).find((candidate) => "helm.toolkit.fluxcd.io/name" in candidate);
  if (labels === undefined) return null;
  const name = labels["helm.toolkit.fluxcd.io/name"];
  const namespace = labels["helm.toolkit.fluxcd.io/namespace"] ?? newest.namespace;
  return refuse(
    "unsupported-strategy",
    `Flux owns ${title} and would undo a change.`,
    `Change the HelmRelease ${namespace}/${name} in its source. To see it: \`/ops describe ${cluster.info.name}:${namespace}/helmrelease/${name}\``,
  );
}
