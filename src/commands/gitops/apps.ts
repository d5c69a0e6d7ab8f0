// `apps`: shows which Argo CD and Flux apps are in sync, and why the others are not.

import { type AppRow, appResources, maxApps } from "../../core/kube/gitops-app.ts";
import type { Kind } from "../../core/kube/kube.ts";
import { message } from "../../core/messages/message.ts";
import type { Cluster } from "../../core/ports/clusters.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { defineRead } from "../../core/verbs/action.ts";
import { scope } from "../../core/verbs/params.ts";
import { appRow, appTitle, isArgo } from "../../kubernetes/gitops/app.ts";
import { listerOf } from "../../kubernetes/live/list.ts";
import { clusterOf, readLive } from "../../kubernetes/live/live.ts";
import { readSourceText } from "../../kubernetes/live/owners.ts";
import { readChildren } from "./apps/children.ts";
import { type AppDetails, type AppList, appParts, listMessage } from "./apps/render.ts";
import { readWindows } from "./apps/windows.ts";

type Facts = AppDetails | { readonly lists: readonly AppList[] };

export const apps = defineRead({
  name: "apps",
  usableBy: ["runbooks", "schedules"],
  shows: ["get"],
  summary: "Show which Argo CD and Flux apps are in sync",
  examples: ["apps", "apps argocd", "apps website"],
  params: {
    // Apps are rarely in the namespace that a channel is about.
    target: scope({
      kinds: appResources,
      isTypedOnly: true,
      summary: "a cluster, a namespace or an app; all if left out",
    }),
  },
  needs: ["clusters", "clock"],
  async observe({ clusters, clock }, { target }): Promise<Facts | Refusal> {
    if (target.kind === "object") {
      const cluster = clusterOf(clusters, target.object.cluster);
      if (isRefusal(cluster)) return cluster;
      const app = await readLive(clusters, target.object);
      if (isRefusal(app)) return app;
      const [source, children, windows] = await Promise.all([
        readSourceText(cluster, app),
        readChildren(cluster, app),
        isArgo(app.object) ? readWindows(cluster, app, { now: clock.now(), how: "read" }) : null,
      ]);
      return { app, source, children, windows };
    }
    const names = target.kind === "everything" ? clusters.all().map(({ name }) => name) : [target.cluster];
    const namespace = target.kind === "namespace" ? target.namespace : null;
    const lists = await Promise.all(
      names.flatMap((name) => clusters.get(name) ?? []).map((cluster) => appsIn(cluster, namespace)),
    );
    return { lists: lists.flat() };
  },
  answer: (facts) =>
    "lists" in facts
      ? listMessage(facts.lists)
      : message(`${appTitle(facts.app.object)}: ${appRow(facts.app.object).state}`, appParts(facts)),
});

async function appsIn(cluster: Cluster, namespace: string | null): Promise<readonly AppList[]> {
  const kinds = await cluster.kinds();
  if (isRefusal(kinds)) return [unread(kinds)];
  const installed = kinds.filter(({ resource, group }) => appResources.includes(`${resource}.${group}`));
  return Promise.all(installed.map((kind) => appsOf(cluster, kind, namespace)));
}

const unread = (refusal: Refusal): AppList => ({ of: null, rows: [], gaps: [refusal.message] });

async function appsOf(cluster: Cluster, kind: Kind, namespace: string | null): Promise<AppList> {
  const of = { cluster: cluster.info.name, kind };
  const watched = await cluster.watchedApps(kind, namespace);
  if (watched !== null) return { of, rows: watched, gaps: [] };
  const list = await listerOf(cluster, namespace, { maxPages: maxApps / 500, keep: appRow });
  if (isRefusal(list)) return unread(list);
  const { items, gaps } = await list(`${kind.resource}.${kind.group}`);
  return { of, rows: items.map(({ object }) => object).filter((row): row is AppRow => "state" in row), gaps };
}
