// Finds the Helm release of a plan, and names its parts.

import { promotionVerb } from "../verbs/verb-names.ts";
import type { ReleaseChange, ReleaseName } from "./types/helm.ts";

export type * from "./types/helm.ts";

export const helmUpgradeVerb = "helm upgrade";

/** Whether an upgrade replaces the typed verb's patch. This excludes rollbacks and promotions, which have no alternative. */
export const isEditViaHelm = ({ typedAs }: { readonly typedAs?: { readonly verb: string } }): boolean =>
  typedAs !== undefined && !["rollback", promotionVerb].includes(typedAs.verb);

export function releaseIn(changes: readonly { readonly kind: string }[]): ReleaseChange | undefined {
  return changes.find((change): change is ReleaseChange => change.kind === "release");
}

/** Returns the revision that records the run. A test creates no new revision. */
export const revisionAfter = ({ action, from }: ReleaseChange): number => from.revision + (action === "test" ? 0 : 1);

export const releaseSecretName = (name: string, revision: number): string => `sh.helm.release.v1.${name}.v${revision}`;

/** Formats the release as command arguments. */
export function formatReleaseArgs({ name, namespace, cluster }: ReleaseName & { readonly cluster: string }): string {
  return `${name} -n ${namespace} --cluster ${cluster}`;
}

/** Source: helm pkg/release/common/status.go. */
export const isPending = (status: string): boolean => status.startsWith("pending-") || status === "uninstalling";
