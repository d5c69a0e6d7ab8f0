// Checks that an installation's namespaces exist, and plans the one that --create-namespace adds.

import { namespaceOfRelease } from "../../../core/records/helm.ts";
import type { PreviewedChange } from "../../../core/records/object-change.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { previewChange, toObjectRef } from "./objects.ts";
import type { ReleaseSite } from "./release.ts";

/** Returns the creation of the release's namespace, or nothing. Helm would find another missing one only halfway. */
export async function planNamespace(
  site: ReleaseSite,
  written: readonly PreviewedChange[],
  mayCreate: boolean,
): Promise<readonly PreviewedChange[] | Refusal> {
  const manifest = namespaceOfRelease(site);
  const own = await toObjectRef(site, manifest);
  if (isRefusal(own)) return own;
  const ofChart = written.filter(({ object }) => object.kind.kind === "Namespace").map(({ object }) => object.name);
  const where = site.cluster.info.name;

  const others = new Set(written.flatMap(({ object }) => object.namespace ?? []));
  for (const name of others) {
    if (name === site.namespace || ofChart.includes(name)) continue;
    if ((await site.cluster.read({ ...own, name })) === null)
      return refuse(
        "target-refuses",
        `The chart has objects in namespace ${name}, which ${where} lacks.`,
        "Create it first.",
      );
  }

  const live = await site.cluster.read(own);
  // Whoever may not read a namespace may still install into it.
  if (isRefusal(live)) return mayCreate || live.code !== "cluster-forbids" ? live : [];
  if (live !== null) return [];
  if (ofChart.includes(site.namespace))
    return refuse(
      "target-refuses",
      `The chart itself creates namespace ${site.namespace}, in which Helm would first have to store the release.`,
      "Keep the release in another namespace, with -n.",
    );
  if (mayCreate) return [previewChange(own, null, manifest)];
  return refuse(
    "target-refuses",
    `Cluster ${where} has no namespace ${site.namespace}.`,
    "To create it, add --create-namespace.",
  );
}
