// Finds the Helm release of a plan, and names its parts.

import { promotionVerb } from "../verbs/verb-names.ts";
import type { ReleaseChange, ReleaseName } from "./types/helm.ts";

export type * from "./types/helm.ts";

export const helmUpgradeVerb = "helm upgrade";
export const helmInstallVerb = "helm install";
export const helmUninstallVerb = "helm uninstall";

/** Only a rule that lists such a verb permits it. A wildcard may be older than the verb. */
export const addsOrRemovesRelease = (verb: string): boolean => verb === helmInstallVerb || verb === helmUninstallVerb;

/** Whether an upgrade replaces the typed verb's patch. This excludes rollbacks and promotions, which have no alternative. */
export const isEditViaHelm = ({ typedAs }: { readonly typedAs?: { readonly verb: string } }): boolean =>
  typedAs !== undefined && !["rollback", promotionVerb].includes(typedAs.verb);

export function releaseIn(changes: readonly { readonly kind: string }[]): ReleaseChange | undefined {
  return changes.find((change): change is ReleaseChange => change.kind === "release");
}

/** A rollback to the newest revision, which is possible only once that is uninstalled. It installs that revision again. */
export function isReinstallation(release: ReleaseChange | undefined): boolean {
  return release?.action === "rollback" && release.base === release.from.revision;
}

/** Returns the revision that records the run. A test and an uninstallation create no new revision. */
export function revisionAfter({ action, from }: ReleaseChange): number {
  return action === "test" || action === "uninstall" ? from.revision : from.revision + 1;
}

export function formatRun({ action, from }: ReleaseChange): string {
  return action === "install" ? "helm install" : `helm ${action} at revision ${from.revision}`;
}

export const releaseSecretName = (name: string, revision: number): string => `sh.helm.release.v1.${name}.v${revision}`;

/** What --create-namespace creates. Source: helm pkg/action/install.go. */
export function namespaceOfRelease({ namespace: name }: ReleaseName) {
  return { apiVersion: "v1", kind: "Namespace", metadata: { name, labels: { name } } };
}

/** Formats the release as command arguments. */
export function formatReleaseArgs({ name, namespace, cluster }: ReleaseName & { readonly cluster: string }): string {
  return `${name} -n ${namespace} --cluster ${cluster}`;
}

/** Source: helm pkg/release/common/status.go. */
export const isPending = (status: string): boolean => status.startsWith("pending-") || status === "uninstalling";
