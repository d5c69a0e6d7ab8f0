// Finds the ImageUpdater objects of Argo CD Image Updater 1.x that set an app's images: its pkg/argocd/argocd.go.

import { at, type Json, listAt, mapAt, textAt } from "../../../core/json/json.ts";
import { imageUpdaters } from "../../../core/kube/gitops-app.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import type { Cluster } from "../../../core/ports/clusters.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { matchesGlob } from "../../../kubernetes/gitops/argo-glob.ts";
import { selectorMatches } from "../../../kubernetes/selectors/matches.ts";
import { namesImage } from "../locate/automation.ts";

const [pageSize, maxPages] = [500, 20];

/** Returns the first that sets one of the images, or null. A cluster that does not serve the kind has none. */
export async function findImageUpdater(
  cluster: Cluster,
  app: KubeObject,
  images: readonly string[],
): Promise<KubeObject | null | Refusal> {
  const kinds = await cluster.kinds();
  if (isRefusal(kinds)) return kinds;
  const kind = kinds.find(
    ({ group, resource }) => group === imageUpdaters.group && resource === imageUpdaters.resource,
  );
  if (kind === undefined) return null;
  let from: string | undefined;
  for (let pages = 0; pages < maxPages; pages += 1) {
    const page = await cluster.list({ kind, namespace: null, limit: pageSize, ...(from && { from }) });
    if (isRefusal(page)) return page;
    const found = page.items.find((updater) => images.some((image) => updatesImage(updater, app, image)));
    from = page.next;
    if (found !== undefined || from === undefined) return found ?? null;
  }
  return refuse("over-limit", `${cluster.info.name} has over ${pageSize * maxPages} ImageUpdaters.`, "");
}

/** Only the most specific reference to an app counts. With `useAnnotations`, the search reads the app's own list. */
export function updatesImage(updater: KubeObject, app: KubeObject, image: string): boolean {
  // Version 1.0 names the apps' namespace. Later ones take their own.
  const namespace = textAt(updater, "spec", "namespace") || textAt(updater, "metadata", "namespace");
  const [reference] = listAt(updater, "spec", "applicationRefs")
    .filter((entry) =>
      matchesGlob(textAt(entry, "namePattern").replaceAll("[^", "[!"), textAt(app, "metadata", "name")),
    )
    .filter((entry) => selectorMatches(at(entry, "labelSelectors") ?? {}, mapAt(app, "metadata", "labels")))
    .toSorted((a, b) => specificity(b) - specificity(a));
  return (
    namespace === textAt(app, "metadata", "namespace") &&
    at(reference, "useAnnotations") !== true &&
    listAt(reference, "images").some((entry) => namesImage(textAt(entry, "imageName"), image))
  );
}

function specificity(reference: Json): number {
  const pattern = textAt(reference, "namePattern");
  const selector = at(reference, "labelSelectors");
  const terms = Object.keys(mapAt(selector, "matchLabels")).length + listAt(selector, "matchExpressions").length;
  const literals = pattern.replaceAll(/\[[^[\]]*\]|[*?]/g, "").length;
  return (/[*?[\]]/.test(pattern) ? 0 : 1_000_000) + literals + (selector ? 10_000 + 100 * terms : 0);
}
