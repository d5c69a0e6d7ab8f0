// Reads old objects with the approved group, and notes on a refusal which objects of the manifest RBAC has refused.

import type { Cluster } from "../../../core/ports/clusters.ts";
import type { ManifestDocument } from "../../../core/ports/manifests.ts";
import { detailOf, isRefusal, type Refusal, withDetail } from "../../../core/refusal.ts";
import type { ManifestObject } from "../../../core/refusal-details.ts";
import { locateDocument } from "./apply-object.ts";

/**
 * Whoever may request a Secret need not be able to read it. Its values are replaced before they leave the adapter.
 * `diff` has no approved group, so it shows only what its person may read.
 */
export function withApprovedReads(cluster: Cluster): Cluster {
  return {
    ...cluster,
    read: async (object) => {
      const own = await cluster.read(object);
      return isRefusal(own) && own.code === "cluster-forbids" ? cluster.readToWrite(object) : own;
    },
  };
}

interface Attempt {
  readonly document: ManifestDocument;
  readonly prepared: Refusal | object;
}

interface Manifest {
  readonly attempts: readonly Attempt[];
  readonly namespace: string | null;
  /** Joins the errors of these documents. */
  readonly combine: (errors: readonly { document: ManifestDocument; refusal: Refusal }[]) => Promise<Refusal>;
}

/** Only the policy tells which kinds are closed, so dispatch words the refusal: src/dispatch/decide/closed-kinds.ts. */
export async function withManifestObjects(cluster: Cluster, refusal: Refusal, manifest: Manifest): Promise<Refusal> {
  const objects: ManifestObject[] = [];
  const others: { document: ManifestDocument; refusal: Refusal }[] = [];
  for (const { document, prepared } of manifest.attempts) {
    const object = await locateDocument(cluster, document, manifest.namespace);
    const isForbidden = !isRefusal(object) && lacksRight(prepared, object.kind.resource);
    if (isRefusal(prepared) && !isForbidden) others.push({ document, refusal: prepared });
    const isUnchanged = "unchanged" in prepared && prepared.unchanged === true;
    if (!isRefusal(object) && !isUnchanged) objects.push({ object, isForbidden });
  }

  const otherErrors = others.length === 0 ? "" : (await manifest.combine(others)).message;
  return withDetail({ kind: "manifest-objects", objects, otherErrors }, refusal);
}

/** An admission plugin's refusal names no right. */
function lacksRight(prepared: Attempt["prepared"], resource: string): boolean {
  if (!isRefusal(prepared) || prepared.byOthers === true) return false;
  return (detailOf(prepared, "missing-right") ?? detailOf(prepared, "missing-approved-right"))?.resource === resource;
}
