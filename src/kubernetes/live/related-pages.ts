// Builds links to pages of external systems that show the target at the time of the problem. It makes no calls.
import { mixedWarning, narrowToCluster } from "../../core/config/cluster-scope.ts";
import type { Part, Text } from "../../core/messages/message.ts";
import type { PagePlace } from "../../core/ports/pages.ts";
import type { Systems } from "../../core/ports/systems.ts";
import { hourMs } from "../../core/time/duration.ts";
import type { Target } from "../../core/verbs/params.ts";

export interface Page {
  readonly title: string;
  readonly url: string;
}

/** Links start this much earlier, to show what led to the problem. */
const beforeMs = 900_000;

export function pagesAbout(
  systems: Pick<Systems, "pages">,
  target: Target,
  when: { readonly cluster: string; readonly since: number | null; readonly at: number },
): readonly Page[] {
  const { cluster, since, at } = when;
  const time = { fromMs: Math.min(at - hourMs, (since ?? at) - beforeMs), untilMs: at };
  const place = pagePlace(target);
  if (place === null) return [];
  return systems.pages().flatMap(({ pages, title, clusters, clusterScope }) => {
    const url =
      clusters.length === 0 || clusters.includes(cluster) ? pages.about({ ...place, ...time, cluster }) : null;
    const isMixed = mixedWarning(title, narrowToCluster(clusterScope, cluster)) !== null;
    return url === null ? [] : [{ title: isMixed ? `${title} (choose ${cluster} there)` : title, url }];
  });
}

export function linksTo(pages: readonly Page[]): readonly Part[] {
  if (pages.length === 0) return [];
  return [
    {
      kind: "small",
      text: pages.flatMap(
        ({ title, url }, index): Text => [...(index === 0 ? [] : [" · "]), { kind: "link", url, text: title }],
      ),
    },
  ];
}

function pagePlace(target: Target): Pick<PagePlace, "namespace" | "object"> | null {
  if (target.kind === "namespace") return { namespace: target.namespace, object: null };
  if (target.kind !== "object" || target.object.namespace === null) return null;
  const { namespace, name, kind } = target.object;
  return { namespace, object: { kind: kind.kind, name } };
}
