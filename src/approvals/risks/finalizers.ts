// Finds the risk of a removed finalizer, and tells whether a manifest only drops one of its own.

import { applyPatch } from "../../changes/drafts/change.ts";
import { listAt, textAt } from "../../core/kube/fields.ts";
import type { RiskFact } from "../../core/policy/risk.ts";
import type { PreviewedChange } from "../../core/records/object-change.ts";
import { describeDataLoss } from "./availability.ts";
import { catalogueEffects, controllers, isCustomKind } from "./catalogue/index.ts";
import { nameOf, readStrings, riskFact } from "./fact.ts";

/** Their objects stand for volumes, databases, backups or cloud resources. */
const dataDomains = [
  "storage.k8s.io",
  "longhorn.io",
  "openebs.io",
  "netapp.io",
  "portworx.io",
  "libopenstorage.org",
  "min.io",
  "kasten.io",
  "velero.io",
  "percona.com",
  "zalan.do",
  "crunchydata.com",
  "mongodb.com",
  "mariadb.com",
  "oracle.com",
  "redislabs.com",
  "altinity.com",
  "kubedb.com",
  "crossplane.io",
  "upbound.io",
  "terraform.io",
  "pulumi.com",
  "k8s.aws",
  "amazonaws.com",
  "azure.com",
  "google.com",
];

/** Kubernetes and public controllers set a finalizer to protect or clean up something, so none of theirs is harmless. */
const publicDomains = [
  "kubernetes.io",
  "k8s.io",
  "x-k8s.io",
  ...dataDomains,
  ...controllers.flatMap(({ groups }) => groups).map((group) => group.split(".").slice(-2).join(".")),
];

export function finalizerRisks(change: PreviewedChange): readonly RiskFact[] {
  const removed = removedFinalizers(change);
  if (removed.length === 0) return [];

  const message = `${nameOf(change)} loses the finalizer ${removed.join(", ")}. Its deletion skips that clean-up or protection.`;
  const risk = riskFact("finalizer-removal", "high", message, change);
  return [dropsOnlyOwnFinalizers(change) ? { ...risk, isOwnFinalizer: true } : risk];
}

/** Whether a manifest drops only finalizers of the company's own that it had set, from an object that stays and holds no data. */
export function dropsOnlyOwnFinalizers(change: PreviewedChange): boolean {
  const removed = removedFinalizers(change);
  const isBeingDeleted = textAt(change.before, "metadata", "deletionTimestamp") !== "";
  if (removed.length === 0 || isBeingDeleted || mayHoldData(change)) return false;

  return removed.every((name) => wasInManifest(name, change) && isCompanyName(name));
}

function removedFinalizers({ before, after }: PreviewedChange): readonly string[] {
  const kept = listAt(after ?? before, "metadata", "finalizers");
  return readStrings(listAt(before, "metadata", "finalizers")).filter((name) => !kept.includes(name));
}

function mayHoldData(change: PreviewedChange): boolean {
  const { kind } = change.object;
  if (isUnder(kind.group, dataDomains) || describeDataLoss(change) !== null) return true;

  // A custom kind that the catalogue doesn't know may stand for a database.
  return isCustomKind(kind) && (catalogueEffects(kind)?.includes("data") ?? true);
}

/** Server-side apply removes only what an earlier apply has set, and nobody else. */
function wasInManifest(name: string, { call, declaredFinalizers = [] }: PreviewedChange): boolean {
  return call.contentType === applyPatch || declaredFinalizers.includes(name);
}

/** A bare word, such as `orphan` or `foregroundDeletion`, does not say whose it is. */
function isCompanyName(name: string): boolean {
  const [domain = ""] = name.toLowerCase().split("/");
  return /[./]/.test(name) && !isUnder(domain, publicDomains);
}

function isUnder(name: string, domains: readonly string[]): boolean {
  return domains.some((domain) => name === domain || name.endsWith(`.${domain}`));
}
